package dev.staffetta.store.replica;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.ratis.metrics.MetricRegistries;
import org.junit.jupiter.api.Test;

class NoOpRatisMetricsTest {
  @Test
  void ratisLoadsTheNoOpMetricsRegistry() {
    assertThat(MetricRegistries.global()).isInstanceOf(NoOpRatisMetrics.class);
  }
}
