package dev.staffetta.mails;

import static dev.staffetta.system.RunningMailSystem.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.staffetta.model.AccountId;
import dev.staffetta.model.ContentId;
import dev.staffetta.model.MailboxId;
import dev.staffetta.model.Refusal;
import dev.staffetta.model.UidSet;
import dev.staffetta.ports.EmailIndex;
import dev.staffetta.ports.Mailboxes.Expunge;
import dev.staffetta.system.RunningMailSystem;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VisibilityChangeSweeperTest {
  @Test
  void whatHasChangedIsKnownForAMonth(@TempDir Path directory) {
    try (RunningMailSystem running = new RunningMailSystem(directory)) {
      AccountId alice = running.account("alice@example.com");
      MailboxId inbox = MailboxId.inboxOf(alice);
      EmailIndex mails = running.mail().emailIndex();
      long gone = running.append(inbox, "Subject: one\r\n\r\n").uid();
      running.append(inbox, "Subject: two\r\n\r\n");
      ContentId id =
          await(running.mail().mailboxes().view(inbox))
              .messages()
              .find(gone)
              .orElseThrow()
              .content();
      String before = await(mails.emails(alice, List.of())).state();
      await(running.mail().mailboxes().expunge(inbox, new Expunge.Exactly(UidSet.of(gone))));

      sweep(running, alice, Duration.ofDays(32));
      assertThat(await(mails.changes(alice, before, 10)).destroyed()).containsExactly(id);

      String after = await(mails.emails(alice, List.of())).state();
      sweep(running, alice, Duration.ofDays(36));
      assertThatThrownBy(() -> await(mails.changes(alice, before, 10)))
          .isInstanceOfSatisfying(
              Refusal.class, e -> assertThat(e.code()).isEqualTo(Refusal.Code.NONEXISTENT));
      assertThat(await(mails.changes(alice, after, 10)).state()).isEqualTo(after);
    }
  }

  /** Sweeps as if so much time had passed. */
  private static void sweep(RunningMailSystem running, AccountId account, Duration later) {
    Clock clock = Clock.offset(Clock.systemUTC(), later);
    await(
        new VisibilityChangeSweeper(running.store(), clock)
            .sweep(running.store().partitionOf(account.address())));
  }
}
