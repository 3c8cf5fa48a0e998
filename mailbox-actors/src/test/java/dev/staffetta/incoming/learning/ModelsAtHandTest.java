package dev.staffetta.incoming.learning;

import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.junk.JunkModel;
import org.junit.jupiter.api.Test;

class ModelsAtHandTest {
  private static final String ALICE = "alice@example.com";

  private long nanos;
  private final ModelsAtHand atHand = new ModelsAtHand(() -> nanos);

  @Test
  void aMemoryThatIsUsedIsAskedNowAndThenSoThatItStaysAwake() {
    atHand.show(ALICE, "first", JunkModel.EMPTY);
    assertThat(atHand.of(ALICE)).contains(JunkModel.EMPTY);

    nanos += ModelsAtHand.FRESH.toNanos();

    assertThat(atHand.of(ALICE)).isEmpty();
  }

  @Test
  void aMemoryThatEndsTakesAwayOnlyItsOwnModel() {
    atHand.show(ALICE, "first", JunkModel.EMPTY);
    atHand.show(ALICE, "second", JunkModel.EMPTY);

    atHand.withdraw(ALICE, "first");
    assertThat(atHand.of(ALICE)).isPresent();

    atHand.withdraw(ALICE, "second");
    assertThat(atHand.of(ALICE)).isEmpty();
  }
}
