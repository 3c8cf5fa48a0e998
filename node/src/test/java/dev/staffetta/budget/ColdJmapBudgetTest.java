package dev.staffetta.budget;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.staffetta.client.ImapClient;
import dev.staffetta.node.TestNode;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Webmail's first screen for an account none of whose entities is running. */
@Tag("release")
class ColdJmapBudgetTest {
  private static final String SETTINGS =
      "staffetta { accounts.idle-timeout = 500ms, mailboxes.idle-timeout = 500ms }";

  @Test
  void theFirstScreenAddsOnlyTheLogin(@TempDir Path data) throws Exception {
    try (BudgetCluster cluster = BudgetCluster.start(data, 3, SETTINGS)) {
      String user = JmapBudgets.accountWithMail(cluster, "cold", JmapBudgets.FOLDERS, 3);
      try (Clients clients = cluster.clients()) {
        WebmailClient.open(clients, user);
      }
      cluster.assertBudget(
          "JMAP first screen, cold, with login",
          4,
          0,
          clients -> {
            flagAMessage(clients, user);
            await()
                .atMost(Clients.TIMEOUT)
                .until(() -> cluster.nodes().stream().noneMatch(node -> runs(node, user)));
            WebmailClient jmap = WebmailClient.withNewLogin(clients, user);
            return () -> assertThat(jmap.firstScreen()).isEqualTo(JmapBudgets.MESSAGES / 3);
          });
    }
  }

  private static void flagAMessage(Clients clients, String user) throws Exception {
    try (ImapClient imap = clients.imap(user)) {
      imap.ok("SELECT INBOX");
      imap.ok("STORE 1 FLAGS.SILENT (" + WebmailClient.newKeyword() + ")");
    }
  }

  private static boolean runs(TestNode node, String user) {
    return Stream.of("Mails", "Mailbox", "Account")
        .flatMap(type -> node.entities(type).stream())
        .anyMatch(id -> id.startsWith(user));
  }
}
