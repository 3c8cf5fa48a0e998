package dev.staffetta.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import dev.staffetta.config.NodeAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class MovedPeerDetectorTest {
  private static final NodeAddress PEER = new NodeAddress("b.example", 10071);
  private static final JoinResponse SILENT = new JoinResponse.Unresponsive("it is hung");

  private final MovedPeerDetector detector = new MovedPeerDetector(Duration.ofSeconds(20));

  @Test
  void onlySilenceAtANewAddressCounts() {
    round(0, "192.0.2.1", SILENT);
    assertThat(round(100, "192.0.2.1", SILENT)).isEmpty();
    assertThat(round(101, "192.0.2.2", SILENT)).isEmpty();
    assertThat(round(122, "192.0.2.2", SILENT)).contains(PEER);
  }

  @Test
  void aPeerThatIsDownGetsTimeToStart() {
    round(0, "192.0.2.1", SILENT);
    round(1, "192.0.2.2", SILENT);
    assertThat(round(100, "192.0.2.2", new JoinResponse.Unreachable("it is not up"))).isEmpty();
    assertThat(round(119, "192.0.2.2", SILENT)).isEmpty();
  }

  private Optional<NodeAddress> round(int second, String address, JoinResponse response) {
    long nanos = Duration.ofSeconds(second).toNanos();
    detector.recordAddress(PEER, InetAddresses.forString(address), nanos);
    return detector.check(Map.of(PEER, response), nanos);
  }
}
