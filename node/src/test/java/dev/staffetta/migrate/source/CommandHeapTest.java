package dev.staffetta.migrate.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CommandHeapTest {
  @Test
  void theDefaultHeapRefusesAMillionMessagesAndTheNamedOneDoesNot() {
    // What the serial collector can use of 512 MB.
    CommandHeap heap = new CommandHeap(495L << 20);

    heap.requireRoom("INBOX", 900_000, 0);
    heap.requireRoom("INBOX", 500_000, 500_000);
    assertThatThrownBy(() -> heap.requireRoom("INBOX", 900_000, 900_000))
        .isInstanceOf(ImportLimits.ExceededException.class);
    assertThatThrownBy(() -> heap.requireRoom("INBOX", 1_000_000, 0))
        .hasMessageEndingWith("STAFFETTA_HEAP=2g");
    new CommandHeap(2L << 30).requireRoom("INBOX", 1_000_000, 1_000_000);
  }

  @Test
  void aDirectoryThatDoesNotFitIsCountedToItsEnd(@TempDir Path directory) throws IOException {
    CommandHeap heap = new CommandHeap((32 << 20) + 1500);
    Files.createFile(directory.resolve("a"));
    Files.createFile(directory.resolve("b"));
    assertThat(SourceFiles.list(directory, heap)).hasSize(2);

    Files.createFile(directory.resolve("c"));
    Files.createFile(directory.resolve("d"));
    assertThatThrownBy(() -> SourceFiles.list(directory, heap))
        .hasMessageContaining("a list of 4 messages");
  }
}
