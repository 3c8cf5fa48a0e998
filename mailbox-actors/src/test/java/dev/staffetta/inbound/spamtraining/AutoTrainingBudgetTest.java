package dev.staffetta.inbound.spamtraining;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class AutoTrainingBudgetTest {
  @Test
  void aBurstIsFollowedByASteadyRateAndNothingIsSavedUp() {
    AtomicLong now = new AtomicLong();
    AutoTrainingBudget budget = new AutoTrainingBudget(now::get);
    now.addAndGet(Duration.ofDays(1).toNanos());
    assertThat(IntStream.range(0, 100).filter(i -> budget.tryAcquire()))
        .hasSize(AutoTrainingBudget.BURST);
    now.addAndGet(Duration.ofSeconds(1).toNanos());
    assertThat(IntStream.range(0, 100).filter(i -> budget.tryAcquire()))
        .hasSize(AutoTrainingBudget.LOADS_PER_SECOND);
  }
}
