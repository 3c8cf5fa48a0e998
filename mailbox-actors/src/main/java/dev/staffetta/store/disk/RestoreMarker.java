package dev.staffetta.store.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A file that is present from the restore of a store's directory until each of its partitions has
 * had a leader. Its replicas may be older than those of other nodes for so long. Blocks.
 */
public record RestoreMarker(Path file) {
  public static RestoreMarker in(Path storeDirectory) {
    return new RestoreMarker(storeDirectory.resolve("restored"));
  }

  public void write() throws IOException {
    DurableFile.write(file, "");
  }

  public boolean exists() {
    return Files.exists(file);
  }

  public void delete() throws IOException {
    Files.deleteIfExists(file);
  }
}
