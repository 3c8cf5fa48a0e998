package dev.staffetta.store.link;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class PaceTest {
  private static final long MS = Duration.ofMillis(1).toNanos();
  private static final long PATIENCE = Pace.PATIENCE.toNanos();

  private final Pace quick = Pace.at(0).sent(0).taken(MS);
  private final Pace slow = Pace.at(0).sent(0).taken(9 * MS);

  @Test
  void ofTwoThatAreAsFarOnlyTheSlowerRests() {
    assertThat(slow.restNanos(quick, true, 10 * MS)).isPositive();
    assertThat(quick.restNanos(slow, true, 10 * MS)).isZero();
    assertThat(quick.restNanos(quick, true, 10 * MS)).as("neither waits for the other").isZero();
  }

  @Test
  void whoIsBehindRestsThoughHeWasQuicker() {
    assertThat(quick.restNanos(slow, false, 10 * MS)).isPositive();
  }

  @Test
  void aRestEndsWhenTheOtherIsLate() {
    Pace awaited = quick.sent(10 * MS);

    assertThat(slow.restNanos(awaited, false, 11 * MS)).isEqualTo(PATIENCE - MS);
    assertThat(slow.restNanos(awaited, false, 10 * MS + PATIENCE)).isZero();
  }

  @Test
  void whoRestsLooksAgainBeforeTheOtherCanBeLate() {
    assertThat(slow.restNanos(quick, false, 10 * MS)).isEqualTo(PATIENCE);
  }

  @Test
  void aWriteAfterAPauseGoesToBothAtOnce() {
    assertThat(slow.restNanos(quick, true, Pace.GATHERING.toNanos())).isNotPositive();
    assertThat(Pace.at(7).restNanos(quick, false, 7)).isNotPositive();
  }
}
