package dev.staffetta.load.provider;

import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.load.provider.OpenLoop.Outcome;
import dev.staffetta.load.provider.Request.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RateSearchTest {
  @ParameterizedTest
  @ValueSource(doubles = {55, 80, 100, 130, 190})
  void sixStepsComeWithinFivePercentBelowTheLimit(double limit) {
    RateSearch search = RateSearch.from(100);
    for (int step = 0; step < 6; step++) {
      assertThat(search.next()).isGreaterThan(search.held());
      search = search.after(search.next() <= limit);
    }

    assertThat(search.held()).isBetween(0.95 * limit, limit);
  }

  @Test
  void aRateFailsByItsP99ByAnErrorOrByAQueue() {
    Outcome slow = outcome(251, Optional.empty());

    assertThat(step(5, slow, Duration.ZERO).hasHeld()).isTrue();
    assertThat(step(15, slow, Duration.ZERO).hasHeld()).isFalse();
    assertThat(step(1, outcome(1, Optional.of("451")), Duration.ZERO).hasHeld()).isFalse();
    assertThat(step(0, slow, Duration.ofSeconds(1)).hasHeld()).isFalse();
  }

  @Test
  void accountsPerCoreCountEveryPartOfTheServerButNotTheClient() {
    // 1,100 requests are the hour of 100 accounts, and 36 s are a hundredth of a core's hour.
    assertThat(step(0, outcome(1, Optional.empty()), Duration.ZERO).accountsPerCore())
        .isEqualTo(10_000);
  }

  private static Step step(int count, Outcome unusual, Duration queueDelay) {
    List<Outcome> outcomes = new ArrayList<>(Collections.nCopies(count, unusual));
    outcomes.addAll(Collections.nCopies(1_100 - count, outcome(250, Optional.empty())));
    return new Step(
        100,
        outcomes,
        queueDelay,
        new Usage(Map.of("a", 30_000L, "b", 6_000L), Map.of(), 999, 0, 0),
        0);
  }

  private static Outcome outcome(long millis, Optional<String> error) {
    return new Outcome(new Request(0, Kind.POLL, 0), millis * 1_000_000, error);
  }
}
