package dev.staffetta.migrate.archive;

import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.migrate.FolderInfo;
import dev.staffetta.migrate.Frame;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ArchiveWriterTest {
  @Test
  void anArchiveCountsTheMessagesThatItLacks(@TempDir Path directory) throws IOException {
    try (ArchiveWriter writer = ArchiveWriter.mbox(DirectoryTarget.create(directory))) {
      writer.write(
          Frame.json(
              Frame.Type.FOLDER,
              new FolderInfo("INBOX", true, Optional.empty(), Optional.empty(), 1, 2, 1)));
      writer.write(Frame.of(Frame.Type.ABORT));
      writer.write(Frame.of(Frame.Type.COMPLETE));
    }
    assertThat(directory.resolve("staffetta.data/MISSING.txt")).content().endsWith("INBOX: 1\n");
  }
}
