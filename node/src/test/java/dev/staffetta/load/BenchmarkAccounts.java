package dev.staffetta.load;

import java.util.ArrayList;
import java.util.List;

/** Who has an account where servers are compared; each kind of work has people of its own. */
final class BenchmarkAccounts {
  /** Has one large mailbox. */
  static final String READER = "reader@example.com";

  /** Stores messages in a mailbox of his own. */
  static final String WRITER = "writer@example.com";

  /** Get mail by SMTP. */
  static final List<String> RECIPIENTS = TargetServer.numbered(20);

  /** Fetch their mail by POP3 and leave none. */
  static final List<String> COLLECTORS =
      TargetServer.numbered(10).stream().map(account -> "pop-" + account).toList();

  private BenchmarkAccounts() {}

  static List<String> all() {
    List<String> all = new ArrayList<>(List.of(READER, WRITER));
    all.addAll(RECIPIENTS);
    all.addAll(COLLECTORS);
    return List.copyOf(all);
  }
}
