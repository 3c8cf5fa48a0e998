package dev.staffetta.load;

import java.util.ArrayList;
import java.util.List;

/** The accounts of a server comparison; each workload has its own. */
final class BenchmarkAccounts {
  /** The account with one large mailbox. */
  static final String READER = "reader@example.com";

  /** Appends messages to its own mailbox. */
  static final String WRITER = "writer@example.com";

  /** Get mail by SMTP. */
  static final List<String> RECIPIENTS = TargetServer.numbered(20);

  /** The accounts that fetch and delete their mail by POP3. */
  static final List<String> COLLECTORS = prefixed("pop-", 10);

  /** The account with a mailbox that no IMAP client has opened. */
  static final String NEWCOMER = "newcomer@example.com";

  /** The account with a very large mailbox. */
  static final String ARCHIVE = "archive@example.com";

  private BenchmarkAccounts() {}

  static List<String> warm() {
    List<String> all = new ArrayList<>(List.of(READER, WRITER, NEWCOMER, ARCHIVE));
    all.addAll(RECIPIENTS);
    all.addAll(COLLECTORS);
    return List.copyOf(all);
  }

  static List<String> prefixed(String prefix, int count) {
    return TargetServer.numbered(count).stream().map(account -> prefix + account).toList();
  }
}
