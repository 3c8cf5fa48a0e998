package dev.staffetta.nemesis.load;

import dev.staffetta.nemesis.history.Folder;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CountDownLatch;

/** An already open session that appends one message at a given delay after a signal. */
final class LateAppender extends LoadClient {
  private final Folder folder;
  private final CountDownLatch startSignal;
  private final int laterMillis;
  private boolean isDone;

  LateAppender(
      String name,
      NodeAddress node,
      RoundContext roundContext,
      String account,
      CountDownLatch startSignal,
      int laterMillis,
      long seed) {
    super(name, List.of(node), roundContext, seed);
    this.folder = new Folder(account, "INBOX");
    this.startSignal = startSignal;
    this.laterMillis = laterMillis;
  }

  @Override
  void session() throws IOException, InterruptedException {
    if (isDone) {
      roundContext.over().await();
      return;
    }
    try (FolderSession session = new FolderSession(name, node, roundContext, folder.account())) {
      startSignal.await();
      roundContext.pause(laterMillis);
      isDone = true;
      String reply = session.appendOne(folder, random);
      if (!reply.startsWith("OK") && !isTemporary(reply)) {
        complain("APPEND was answered by: " + reply);
      }
    }
  }

  @Override
  boolean isTemporary(String reply) {
    return FolderSession.isTemporary(reply);
  }
}
