package dev.staffetta.relay;

import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.config.RelayLimitsSettings;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class OutboundConnectionLimiterTest {
  private final AtomicLong nanos = new AtomicLong();
  private final OutboundConnectionLimiter limits =
      new OutboundConnectionLimiter(
          new RelayLimitsSettings(
              10,
              new RelayLimitsSettings.DestinationLimits(5, 100, 0),
              Map.of(),
              Duration.ofSeconds(1)),
          nanos::get);

  @Test
  void hostsThatFailGetHalfAsMany() {
    assertThat(limits.tryAcquireForHosts("a", 2)).isTrue();
    assertThat(limits.tryAcquireForHosts("a", 2)).isTrue();
    assertThat(limits.tryAcquireForHosts("a", 2)).isFalse();
    limits.failed("a");
    limits.releaseForHosts("a");
    assertThat(limits.tryAcquireForHosts("a", 2)).isFalse();
    limits.releaseForHosts("a");
    assertThat(limits.tryAcquireForHosts("a", 2)).isTrue();
  }

  @Test
  void hostsThatFailedAreForgottenAfterAnHour() {
    for (String host : new String[] {"a", "b", "c"}) {
      limits.tryAcquireForHosts(host, 2);
      limits.failed(host);
      limits.releaseForHosts(host);
    }
    assertThat(limits.known()).isEqualTo(3);
    nanos.addAndGet(Duration.ofMinutes(61).toNanos());
    limits.tryAcquireForHosts("d", 2);
    assertThat(limits.known()).isEqualTo(1);
  }

  @Test
  void ofHostsThatFailOnlySoManyAreKnown() {
    assertThat(limits.tryAcquireForHosts("used", 2)).isTrue();
    for (int i = 0; i < 30_000; i++) {
      limits.tryAcquireForHosts("h" + i, 2);
      limits.failed("h" + i);
      limits.releaseForHosts("h" + i);
    }
    assertThat(limits.known()).isBetween(1000, 10_010);
    assertThat(limits.tryAcquireForHosts("used", 2)).isTrue();
    assertThat(limits.tryAcquireForHosts("used", 2)).as("those in use are not forgotten").isFalse();
    assertThat(limits.tryAcquireForHosts("h29999", 2)).isTrue();
    assertThat(limits.tryAcquireForHosts("h29999", 2)).as("that it failed is known").isFalse();
  }
}
