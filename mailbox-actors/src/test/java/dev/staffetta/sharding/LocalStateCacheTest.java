package dev.staffetta.sharding;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LocalStateCacheTest {
  private static final String ALICE = "alice@example.com";

  private long nanos;
  private final LocalStateCache<Integer> atHand = new LocalStateCache<>(() -> nanos);

  @Test
  void anEntityThatIsUsedIsAskedNowAndThenSoThatItStaysAwake() {
    atHand.publish(ALICE, "first", 7);
    assertThat(atHand.of(ALICE)).contains(7);

    nanos += LocalStateCache.MAX_AGE.toNanos();

    assertThat(atHand.of(ALICE)).isEmpty();
  }

  @Test
  void anEntityThatEndsTakesAwayOnlyItsOwn() {
    atHand.publish(ALICE, "first", 7);
    atHand.publish(ALICE, "second", 7);

    atHand.withdraw(ALICE, "first");
    assertThat(atHand.of(ALICE)).isPresent();

    atHand.withdraw(ALICE, "second");
    assertThat(atHand.of(ALICE)).isEmpty();
  }
}
