package dev.staffetta.nemesis.load;

import dev.staffetta.nemesis.history.Folder;
import java.io.IOException;
import java.util.List;

/** Appends to one account's INBOX by IMAP on one node, and does not give up when it is refused. */
final class Appender extends LoadClient {
  private final Folder folder;
  private final Pace pace;

  /** The size and rate of the appended messages. */
  enum Pace {
    /** Messages of realistic sizes, eight times a second. */
    BUSY,
    /** Messages of 4 KB, three times a second, which leaves the machine CPU time to spare. */
    LIGHT
  }

  Appender(
      String name,
      NodeAddress node,
      RoundContext roundContext,
      String account,
      Pace pace,
      long seed) {
    super(name, List.of(node), roundContext, seed);
    this.folder = new Folder(account, "INBOX");
    this.pace = pace;
  }

  @Override
  void session() throws IOException, InterruptedException {
    try (FolderSession session = new FolderSession(name, node, roundContext, folder.account())) {
      while (roundContext.goesOn()) {
        String reply =
            pace == Pace.BUSY
                ? session.appendOne(folder, random)
                : session.appendOne(folder, SelfCheckingMessage.ofSize(random, 4_096));
        if (!reply.startsWith("OK") && !isTemporary(reply)) {
          complain("APPEND was answered by: " + reply);
        }
        roundContext.pause((pace == Pace.BUSY ? 50 : 250) + random.nextInt(150));
      }
    }
  }

  @Override
  boolean isTemporary(String reply) {
    return FolderSession.isTemporary(reply);
  }
}
