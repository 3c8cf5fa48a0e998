package dev.staffetta.backup.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class DirectoryStorageTest {
  private final DirectoryStorage storage = new DirectoryStorage(Path.of("/backup"));

  @Test
  void onlyAFullDestinationSuggestsAPrune() {
    assertThat(storage.cannotWrite(new IOException("No space left on device")))
        .hasMessageContainingAll("/backup: No space left on device", "'staffetta backup prune'");
    assertThat(storage.cannotWrite(new FileSystemException("pack", null, "Disk quota exceeded")))
        .hasMessageContaining("'staffetta backup prune'");
    assertThat(storage.cannotWrite(new IOException("Read-only file system")))
        .hasMessage("cannot write to /backup: Read-only file system");
  }
}
