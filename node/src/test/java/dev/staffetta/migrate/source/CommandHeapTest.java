package dev.staffetta.migrate.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CommandHeapTest {
  private final ExecutorService otherThread = Executors.newSingleThreadExecutor();

  @AfterEach
  void stopThread() {
    otherThread.shutdown();
  }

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
  void parallelImportsShareTheHeapUntilTheirFolderOrAccountEnds() throws Exception {
    long twoThirds = (Runtime.getRuntime().maxMemory() - (32 << 20)) / 500 * 2 / 3;
    ImportLimits other = ImportLimits.ofCommand();
    try (ImportLimits limits = ImportLimits.ofCommand()) {
      limits.beginFolder();
      onOtherThread(() -> other.checkMessageCount("INBOX", twoThirds, 0));
      limits.checkMessageCount("Sent", twoThirds / 4, 0);
      assertThatThrownBy(() -> limits.checkMessageCount("Archive", twoThirds, 0))
          .isInstanceOf(ImportLimits.ExceededException.class)
          .hasMessageContaining("--parallel");

      onOtherThread(other::beginFolder);
      limits.checkMessageCount("Archive", twoThirds, 0);
    }
    onOtherThread(() -> other.checkMessageCount("INBOX", twoThirds, 0));
    onOtherThread(other::close);
  }

  @Test
  void aDirectoryMustFitBesideTheListsOfOtherImports(@TempDir Path directory) throws Exception {
    CommandHeap heap = new CommandHeap((32 << 20) + 1500);
    Files.createFile(directory.resolve("a"));
    Files.createFile(directory.resolve("b"));
    onOtherThread(() -> heap.requireRoom("INBOX", 1, 0));

    assertThatThrownBy(() -> SourceFiles.list(directory, heap))
        .hasMessageContainingAll("a list of 2 messages", "--parallel");
  }

  private void onOtherThread(Runnable step) throws Exception {
    otherThread.submit(step).get();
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
