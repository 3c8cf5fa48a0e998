package dev.staffetta.store.identity;

import dev.staffetta.store.disk.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Records whether a directory's Raft groups were bootstrapped with this node as their only peer.
 * This happens at most once: a group bootstrapped again after its local replica had been removed
 * would diverge from the one that the rest of the cluster knows.
 */
public record BootstrapMarker(Path file) {
  private static final String BEGUN = "begun";
  private static final String DONE = "done";

  public static BootstrapMarker of(Path directory) {
    return new BootstrapMarker(directory.resolve("founding"));
  }

  /**
   * Decides whether missing groups are to be created, and persists the decision.
   *
   * @param wanted applies only if the directory has no decision yet
   */
  public boolean decide(boolean wanted) throws IOException {
    if (!Files.exists(file)) {
      write(wanted ? BEGUN : DONE);
    }
    return Files.readString(file).strip().equals(BEGUN);
  }

  /**
   * Records that all groups exist; from now on Raft's configuration decides which nodes have
   * replicas.
   */
  public void done() throws IOException {
    write(DONE);
  }

  private void write(String state) throws IOException {
    DurableFile.write(file, state + System.lineSeparator());
  }
}
