package dev.staffetta.sharding;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class AtHandTest {
  private static final String ALICE = "alice@example.com";

  private long nanos;
  private final AtHand<Integer> atHand = new AtHand<>(() -> nanos);

  @Test
  void anEntityThatIsUsedIsAskedNowAndThenSoThatItStaysAwake() {
    atHand.show(ALICE, "first", 7);
    assertThat(atHand.of(ALICE)).contains(7);

    nanos += AtHand.FRESH.toNanos();

    assertThat(atHand.of(ALICE)).isEmpty();
  }

  @Test
  void anEntityThatEndsTakesAwayOnlyItsOwn() {
    atHand.show(ALICE, "first", 7);
    atHand.show(ALICE, "second", 7);

    atHand.withdraw(ALICE, "first");
    assertThat(atHand.of(ALICE)).isPresent();

    atHand.withdraw(ALICE, "second");
    assertThat(atHand.of(ALICE)).isEmpty();
  }
}
