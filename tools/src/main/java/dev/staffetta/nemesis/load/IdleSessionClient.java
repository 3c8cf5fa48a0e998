package dev.staffetta.nemesis.load;

import dev.staffetta.nemesis.history.Folder;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/**
 * A long-lived session that idles in a folder and polls it occasionally. After the load it compares
 * its view with the server's.
 */
final class IdleSessionClient extends LoadClient {
  private final Folder folder;

  IdleSessionClient(
      String name, NodeAddress node, RoundContext roundContext, Folder folder, long seed) {
    super(name, List.of(node), roundContext, seed);
    this.folder = folder;
  }

  @Override
  void session() throws IOException, InterruptedException {
    try (FolderSession session = new FolderSession(name, node, roundContext, folder.account())) {
      session.select(folder, false);
      while (!roundContext.isQuiet()) {
        session.idle(Duration.ofMillis(500 + random.nextInt(2_000)));
        session.refresh(false);
      }
      session.refresh(true);
      session.verify();
    }
  }

  @Override
  boolean isTemporary(String reply) {
    return FolderSession.isTemporary(reply);
  }
}
