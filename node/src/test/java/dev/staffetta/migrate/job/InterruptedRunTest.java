package dev.staffetta.migrate.job;

import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.migrate.job.AccountStatus.Progress;
import dev.staffetta.migrate.job.AccountStatus.State;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class InterruptedRunTest {
  @Test
  void aPassWithoutNewMailMakesProgressOnlyBeyondTheFurthestInterruptedOne() {
    AccountStatus synced =
        new AccountStatus(
            "a@example.com",
            "a",
            State.SYNCED,
            Optional.empty(),
            0,
            Progress.NONE.advanced(1, 9),
            Optional.empty());
    assertThat(synced.isSurpassedBy(0.25, 0)).isTrue();

    AccountStatus killed = synced.running(1, synced.nextProgress(0.5, 0));
    AccountStatus killedEarlier = killed.running(2, killed.nextProgress(0.25, 0));

    assertThat(killedEarlier.isSurpassedBy(0.5, 0)).isFalse();
    assertThat(killedEarlier.isSurpassedBy(0.75, 0)).isTrue();
    assertThat(killedEarlier.isSurpassedBy(0, 1)).isTrue();
  }
}
