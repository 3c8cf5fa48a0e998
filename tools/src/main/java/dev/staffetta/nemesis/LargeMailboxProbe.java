package dev.staffetta.nemesis;

import dev.staffetta.client.ImapClient;
import dev.staffetta.load.aged.AgedAccount;
import dev.staffetta.nemesis.fault.ProcessCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks that an INBOX of many segments works in the middle of an upgrade. The previous release
 * holds all rows of a mailbox and this one only summaries, so each must read the other's snapshots
 * and serve the other's sessions.
 */
final class LargeMailboxProbe {
  private static final String ACCOUNT = "large@example.com";
  private static final int MESSAGES = 20_000;

  /** Enough changed rows for this release to write a snapshot. */
  private static final int FLAGGED = 5_000;

  private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(60);
  private static final byte[] MESSAGE =
      "Subject: new\r\n\r\nJust arrived.\r\n".getBytes(StandardCharsets.US_ASCII);

  private final ScenarioContext context;
  private int checks;

  LargeMailboxProbe(ScenarioContext context) throws IOException, InterruptedException {
    this.context = context;
    context.importAgedAccounts(List.of(ACCOUNT), List.of(AgedAccount.inboxOnly(MESSAGES, 1)));
  }

  /** Changes the mailbox through one node, while it is selected on all. */
  void check(int writingNode) throws IOException {
    ProcessCluster cluster = context.cluster();
    List<ImapClient> sessions = new ArrayList<>();
    try {
      for (int node : cluster.numbers()) {
        ImapClient imap = new ImapClient(cluster.process(node).ports().imap(), REPLY_TIMEOUT);
        sessions.add(imap);
        imap.login(ACCOUNT, context.scene().password());
        imap.ok("SELECT INBOX");
      }
      expectRows(sessions);
      change(sessions.get(cluster.numbers().indexOf(writingNode)));
      expectRows(sessions);
    } finally {
      for (ImapClient imap : sessions) {
        imap.close();
      }
    }
  }

  /** Replaces a message in the middle by a new one, and sets a keyword on the oldest. */
  private void change(ImapClient imap) throws IOException {
    checks++;
    imap.ok("STORE 1:%d +FLAGS.SILENT (Check%dx)".formatted(FLAGGED, checks));
    imap.ok("STORE %d +FLAGS.SILENT (\\Deleted)".formatted(MESSAGES / 2));
    imap.ok("EXPUNGE");
    imap.append("INBOX", "Appended", MESSAGE);
  }

  private void expectRows(List<ImapClient> sessions) throws IOException {
    for (int i = 0; i < sessions.size(); i++) {
      sessions.get(i).ok("NOOP");
      List<String> rows = sessions.get(i).ok("FETCH 1:* FLAGS").untagged();
      String node = "node" + context.cluster().numbers().get(i);
      expectCount(node, rows, " FETCH ", MESSAGES);
      expectCount(node, rows, "Appended", checks);
      for (int check = 1; check <= checks; check++) {
        expectCount(node, rows, "Check" + check + "x", FLAGGED);
      }
    }
  }

  private void expectCount(String node, List<String> rows, String text, int expected) {
    long count = rows.stream().filter(row -> row.contains(" FETCH ") && row.contains(text)).count();
    if (count != expected) {
      context
          .recorder()
          .complain(
              ACCOUNT, node, "%d messages have '%s', not %d".formatted(count, text, expected));
    }
  }
}
