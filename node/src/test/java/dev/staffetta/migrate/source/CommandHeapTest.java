package dev.staffetta.migrate.source;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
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

  @Test
  void theMessagesOfAllTakeoutFilesCountOnceUntilTheAccountEnds(@TempDir Path directory)
      throws Exception {
    writeTakeout(directory.resolve("a.mbox"), 0, 10);
    writeTakeout(directory.resolve("b.mbox"), 5, 20);
    ImportLimits.ofCommand().close();
    long room = roomForOtherImport();

    try (ImportLimits limits = ImportLimits.ofCommand();
        MboxSource source = mboxSource(directory)) {
      // An import with --expunge lists the folders twice.
      for (int pass = 0; pass < 2; pass++) {
        source.folders();
        assertThat(room - roomForOtherImport()).isEqualTo(20);
        limits.beginFolder();
        assertThat(room - roomForOtherImport()).isEqualTo(20);
        limits.checkMessageCount("INBOX", 20, 0);
        assertThat(room - roomForOtherImport()).isEqualTo(20);
      }
    }
    assertThat(roomForOtherImport()).isEqualTo(room);
  }

  @Test
  void aFileThatDoesNotFitBesideTheKeptMessagesNeedsALargerHeap() {
    CommandHeap heap = new CommandHeap((32 << 20) + 1500);
    heap.keep(2);

    assertThat(heap.tryHoldFiles(1)).isFalse();
    assertThat(heap.filesExceeded("b.mbox", 1))
        .hasMessageContainingAll("a list of 3 messages", "STAFFETTA_HEAP");
  }

  private static MboxSource mboxSource(Path path) {
    MboxSource.Options options = new MboxSource.Options(MboxQuoting.MBOXRD, "INBOX", Map.of());
    return new MboxSource(path, options, Map::of, notice -> {});
  }

  private static void writeTakeout(Path file, int firstId, int endId) throws IOException {
    String message =
        "From %d@xxx Tue Mar 05 10:00:00 +0000 2019\nX-GM-THRID: 1\nX-Gmail-Labels: Inbox\n\ntext\n\n";
    Files.writeString(
        file, IntStream.range(firstId, endId).mapToObj(message::formatted).collect(joining()));
  }

  /** How many messages in files another import could list. */
  private long roomForOtherImport() throws Exception {
    CommandHeap heap = CommandHeap.ofProcess();
    return otherThread
        .submit(
            () -> {
              long count = 0;
              for (long step = 1L << 40; step > 0; step /= 2) {
                count += heap.tryHoldFiles(count + step) ? step : 0;
              }
              heap.release();
              return count;
            })
        .get();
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
