package dev.staffetta.emailindex;

import static dev.staffetta.system.RunningMailSystem.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.model.AccountId;
import dev.staffetta.model.ContentId;
import dev.staffetta.model.MailboxId;
import dev.staffetta.model.UidSet;
import dev.staffetta.ports.EmailIndex.Counts;
import dev.staffetta.ports.Mailboxes.Expunge;
import dev.staffetta.system.RunningMailSystem;
import java.nio.file.Path;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The email index of a large account outlives its mailboxes' entities. */
class RetainedIndexTest {
  private static RunningMailSystem running;

  @BeforeAll
  static void start(@TempDir Path directory) {
    running =
        new RunningMailSystem(
            directory, "mailboxes.idle-timeout = 200ms", RunningMailSystem.NO_UNDELETE);
  }

  @AfterAll
  static void stop() {
    running.close();
  }

  @Test
  void aLargeAccountIsListedWithoutItsMailboxesAndIsNeverStale() {
    AccountId large = indexedAccount("large@example.com", 1000);
    AccountId small = indexedAccount("small@example.com", 3);
    MailboxId inbox = MailboxId.inboxOf(large);
    awaitPassivation("Mails", small.key());
    awaitPassivation("Mailbox", inbox.toString());

    assertThat(running.entities("Mails")).contains(large.key());
    assertThat(inboxCounts(large).mails()).isEqualTo(1000);
    assertThat(running.entities("Mailbox")).doesNotContain(inbox.toString());

    running.append(inbox, "References: <7@example.org>\r\n\r\n", "\\Seen");
    await(running.mail().mailboxes().expunge(inbox, new Expunge.Exactly(UidSet.of(500))));
    awaitPassivation("Mailbox", inbox.toString());

    assertThat(inboxCounts(large)).isEqualTo(new Counts(1000, 999, 999, 999));
  }

  @Test
  void aNewAccountWithTheSameKeyInheritsNothing() {
    AccountId old = indexedAccount("reused@example.com", 1000);
    ContentId oldEmail = firstEmail(old);
    await(running.mail().directory().removeAccount(old));

    AccountId successor = indexedAccount(old.address(), 2);

    assertThat(successor.key()).isEqualTo(old.key());

    assertThat(
            await(
                    running
                        .mail()
                        .emailIndex()
                        .emails(successor, List.of(oldEmail, firstEmail(successor))))
                .mails())
        .extracting(email -> email.id())
        .containsExactly(firstEmail(successor));
  }

  private static ContentId firstEmail(AccountId account) {
    return await(running.mail().mailboxes().view(MailboxId.inboxOf(account)))
        .messages()
        .get(1)
        .content();
  }

  private static AccountId indexedAccount(String address, int messages) {
    AccountId account = running.account(address);
    for (int i = 0; i < messages; i++) {
      running.append(MailboxId.inboxOf(account), "Message-ID: <" + i + "@example.org>\r\n\r\n");
    }
    assertThat(inboxCounts(account).mails()).isEqualTo(messages);
    return account;
  }

  private static Counts inboxCounts(AccountId account) {
    return await(running.mail().emailIndex().folders(account)).folders().stream()
        .filter(folder -> folder.id() == MailboxId.INBOX)
        .findAny()
        .orElseThrow()
        .counts();
  }

  private static void awaitPassivation(String type, String id) {
    Awaitility.await()
        .atMost(RunningMailSystem.timeout())
        .until(() -> !running.entities(type).contains(id));
  }
}
