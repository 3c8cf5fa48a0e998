package dev.staffetta.store.disk;

import java.io.IOException;
import org.apache.ratis.server.storage.RaftStorage;

/**
 * The file {@code raft-meta}, with a replica's term and vote. Ratis replaces it by a rename and
 * does not fsync the directory, so a power failure could bring the old file back, and the replica
 * could vote twice in one term.
 */
public final class RaftMetadata {
  private RaftMetadata() {}

  /** Makes the last term and vote durable. Call it before either is acted on; blocks. */
  public static void sync(RaftStorage storage) throws IOException {
    DurableFile.forceDirectory(storage.getStorageDir().getCurrentDir().toPath());
  }
}
