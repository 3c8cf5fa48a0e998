package dev.staffetta.budget;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.staffetta.client.ImapClient;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** The requests that webmail sends. Each uses the capabilities that webmail declares for mail. */
interface JmapBudgets extends Budgets {
  int FOLDERS = 50;
  int MESSAGES = 30;

  @Test
  default void theFirstScreenTakesOneRoundTripForEachOfItsTwoRequests() throws Exception {
    String user = accountWithMail("screen", FOLDERS, 3);
    cluster()
        .assertBudget(
            "JMAP first screen, 50 folders",
            2,
            0,
            clients -> {
              WebmailClient jmap = WebmailClient.open(clients, user);
              ImapClient imap = clients.imap(user);
              for (String folder : List.of("INBOX", "f0", "f1")) {
                imap.ok("SELECT " + folder);
                imap.ok("STORE 1 FLAGS.SILENT (" + WebmailClient.newKeyword() + ")");
              }
              return () -> assertThat(jmap.firstScreen()).isEqualTo(MESSAGES / 3);
            });
  }

  @Test
  default void openingAMessageTakesOneRoundTrip() throws Exception {
    String user = accountWithMail("open", 0, 1);
    cluster()
        .assertBudget(
            "JMAP open a message",
            1,
            0,
            clients -> {
              WebmailClient jmap = WebmailClient.open(clients, user);
              String id = jmap.emailIds().get(0);
              return () -> assertThat(jmap.read(id)).contains("Hello");
            });
  }

  @Test
  default void flaggingThirtyEmailsTakesOneWrite() throws Exception {
    String user = accountWithMail("flag", 0, 1);
    cluster()
        .assertBudget("JMAP flag 30", 4, 1, clients -> flagAll(WebmailClient.open(clients, user)));
  }

  /** The first of the concurrent writes may leave before the others have arrived. */
  @Test
  default void flagsInSeveralMailboxesShareTheirLogEntries() throws Exception {
    String user = accountWithMail("spread", 4, 5);
    cluster()
        .assertBudget(
            "JMAP flag 30 in 5 mailboxes",
            9,
            2,
            clients -> flagAll(WebmailClient.open(clients, user)));
  }

  /** The folders and the emails are read concurrently, so four of these are in series. */
  @Test
  default void movingThirtyEmailsTakesOneWrite() throws Exception {
    String user = accountWithMail("archive", 1, 1);
    AtomicInteger moves = new AtomicInteger();
    cluster()
        .assertBudget(
            "JMAP move 30",
            5,
            1,
            clients -> {
              WebmailClient jmap = WebmailClient.open(clients, user);
              List<String> ids = jmap.emailIds();
              String target = jmap.folderId(moves.getAndIncrement() % 2 == 0 ? "f0" : "INBOX");
              return () -> jmap.update(ids, "{'mailboxIds':{'%s':true}}".formatted(target));
            });
  }

  /** The write is the new email's thread, which must not change once a client depends on it. */
  @Test
  default void theChangesAfterADeliveryTakeOneRoundTripEachAndOneWrite() throws Exception {
    String user = accountWithMail("changes", 0, 1);
    cluster()
        .assertBudget(
            "JMAP changes after a delivery",
            3,
            1,
            clients -> {
              WebmailClient jmap = WebmailClient.open(clients, user);
              JsonNode before = jmap.call("['Email/get',{$,'ids':[]},'0'],['Mailbox/get',{$},'1']");
              clients.smtp().send("bob@example.org", List.of(user), WebmailClient.message(0));
              String calls =
                  "['Email/changes',{$,'sinceState':%s},'0'],['Mailbox/changes',{$,'sinceState':%s},'1']"
                      .formatted(before.at("/0/1/state"), before.at("/1/1/state"));
              return () -> {
                JsonNode changes = jmap.call(calls);
                assertThat(changes.at("/0/1/created")).hasSize(1);
                assertThat(changes.at("/1/1/updated")).hasSize(1);
              };
            });
  }

  private static BudgetCluster.Command flagAll(WebmailClient jmap) throws Exception {
    List<String> ids = jmap.emailIds();
    assertThat(ids).hasSize(MESSAGES);
    return () -> jmap.update(ids, "{'keywords':{'%s':true}}".formatted(WebmailClient.newKeyword()));
  }

  private String accountWithMail(String name, int folders, int mailboxesWithMail) throws Exception {
    return accountWithMail(cluster(), name, folders, mailboxesWithMail);
  }

  /** Spreads the messages evenly over the first mailboxes: INBOX, f0, f1 and so on. */
  static String accountWithMail(
      BudgetCluster cluster, String name, int folders, int mailboxesWithMail) throws Exception {
    String user = cluster.addAccount("jmap-" + name);
    try (Clients clients = cluster.clients()) {
      ImapClient imap = clients.imap(user);
      for (int i = 0; i < folders; i++) {
        imap.ok("CREATE f" + i);
      }
      for (int i = 0; i < MESSAGES; i++) {
        int mailbox = i % mailboxesWithMail;
        imap.append(mailbox == 0 ? "INBOX" : "f" + (mailbox - 1), "", WebmailClient.message(i));
      }
    }
    return user;
  }
}
