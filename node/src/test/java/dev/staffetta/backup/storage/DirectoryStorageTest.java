package dev.staffetta.backup.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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

  @Test
  void whatRootWritesBelongsToTheOwnerOfTheDestination(@TempDir Path root) throws IOException {
    assumeTrue(Files.getAttribute(root, "unix:uid").equals(0), "needs root");
    Files.setAttribute(root, "unix:uid", 4711);

    try (ObjectStorage.Upload upload = new DirectoryStorage(root).create("backups/1/manifest")) {
      upload.commit();
    }

    for (String name : List.of("uploads", "backups", "backups/1", "backups/1/manifest")) {
      assertThat(Files.getAttribute(root.resolve(name), "unix:uid")).as(name).isEqualTo(4711);
    }
  }
}
