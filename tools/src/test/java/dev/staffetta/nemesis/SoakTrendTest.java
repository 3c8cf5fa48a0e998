package dev.staffetta.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.nemesis.SoakTrend.Sample;
import java.util.List;
import org.junit.jupiter.api.Test;

class SoakTrendTest {
  private static final Sample FIRST = sample(1, 60, 100, 200, 4, 40);

  @Test
  void noiseAndAPeakInTheMiddleAreTolerated() {
    assertThat(violations(sample(1, 300, 400, 900, 80, 4_000), sample(1, 70, 110, 220, 6, 90)))
        .isEqualTo(0);
  }

  @Test
  void eachValueThatHasGrownIsAViolation() {
    assertThat(violations(sample(1, 90, 100, 200, 4, 40))).isEqualTo(1);
    assertThat(violations(sample(1, 60, 125, 200, 4, 40))).isEqualTo(1);
    assertThat(violations(sample(1, 60, 100, 250, 4, 40))).isEqualTo(1);
    assertThat(violations(sample(1, 60, 100, 200, 12, 40))).isEqualTo(1);
    assertThat(violations(sample(1, 60, 100, 200, 4, 200))).isEqualTo(1);
  }

  @Test
  void aRestartedNodeIsJudgedByLatencyAlone() {
    assertThat(violations(sample(2, 90, 125, 250, 12, 40))).isEqualTo(1);
  }

  private static int violations(Sample... later) {
    SoakTrend trend = new SoakTrend();
    trend.add(FIRST);
    List.of(later).forEach(trend::add);
    return trend.check().size();
  }

  private static Sample sample(
      long pid, double heap, int threads, int descriptors, double p50, double p99) {
    return new Sample(0, 1, pid, heap, threads, descriptors, p50, p99, 0, 0, "");
  }
}
