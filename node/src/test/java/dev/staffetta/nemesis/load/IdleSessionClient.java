package dev.staffetta.nemesis.load;

import dev.staffetta.nemesis.history.Folder;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** A long-lived session that idles in a folder and polls it occasionally. After the load it compares its view with the server's. */
final class IdleSessionClient extends LoadClient {
  private final Folder folder;

  IdleSessionClient(String name, NodeAddress node, RoundContext scene, Folder folder, long seed) {
    super(name, List.of(node), scene, seed);
    this.folder = folder;
  }

  @Override
  void session() throws IOException, InterruptedException {
    try (FolderSession session = new FolderSession(name, node, scene, folder.account())) {
      session.select(folder, false);
      while (!scene.isQuiet()) {
        session.idle(Duration.ofMillis(500 + dice.nextInt(2_000)));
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
