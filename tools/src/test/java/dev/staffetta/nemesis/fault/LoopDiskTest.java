package dev.staffetta.nemesis.fault;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.staffetta.store.disk.DurableFile;
import dev.staffetta.store.leveldb.LevelDbBatch;
import dev.staffetta.store.leveldb.LevelDbLibrary;
import dev.staffetta.store.leveldb.LevelDbStore;
import dev.staffetta.store.leveldb.TestLibraries;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LoopDiskTest {
  private static final byte[] SYNCED = {1};
  private static final byte[] UNSYNCED = {2};
  private static final int PAGE = 4_096;

  @TempDir Path directory;
  private Path node;
  private LoopDisk disk;

  @BeforeEach
  void mount() throws Exception {
    assumeTrue(LoopDisk.isPossible(directory), ProcessCluster.NO_DISKS);
    node = directory.resolve("node");
    disk = LoopDisk.mount(node, 64);
  }

  @AfterEach
  void unmount() throws IOException {
    if (disk != null) {
      disk.close();
      assertThat(node).isEmptyDirectory();
    }
  }

  @Test
  void aPowerCutLosesExactlyWhatAnEarlierProcessHasNotSynced() throws Exception {
    String java = ProcessHandle.current().info().command().orElseThrow();
    String classPath = System.getProperty("java.class.path");
    Process writer =
        new ProcessBuilder(java, "-cp", classPath, Writer.class.getName(), node.toString())
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("writer.log").toFile())
            .start();
    assertThat(writer.waitFor()).as(Files.readString(directory.resolve("writer.log"))).isZero();
    assertThat(node.resolve("appended")).hasContent("synced, unsynced");
    assertThat(node.resolve("mapped")).hasContent("Synced");
    assertThat(node.resolve("created")).exists();

    disk.cutPower();

    assertThat(node.resolve("appended")).hasContent("synced");
    assertThat(node.resolve("mapped")).hasContent("synced");
    assertThat(node.resolve("created")).doesNotExist();
    assertThat(node.resolve("renamed")).doesNotExist();
    assertThat(node.resolve("moved")).exists();
    assertThat(node.resolve("deleted")).exists();
    try (LevelDbStore level = openLevelDb(node)) {
      assertThat(level.get(SYNCED)).isPresent();
      assertThat(level.get(UNSYNCED)).isEmpty();
    }
  }

  @Test
  void aRangeThatWasWrittenBackSurvivesAlone() throws Exception {
    Path file = Files.writeString(node.resolve("torn"), "x".repeat(1_024 * PAGE));

    disk.writeBack(file, 512 * PAGE, PAGE);
    disk.cutPower();

    byte[] left = Files.readAllBytes(file);
    assertThat(left[0]).isZero();
    assertThat(left[512 * PAGE]).isEqualTo((byte) 'x');
    assertThat(left.length).isLessThan(1_024 * PAGE);
  }

  @Test
  void anotherFileSystemInItsPlaceIsNotShutDown() throws Exception {
    Path marker;
    try (var files = Files.list(node)) {
      marker = files.findFirst().orElseThrow();
    }
    Path image = Files.move(directory.resolve("node.img"), directory.resolve("first.img"));
    try (LoopDisk other = LoopDisk.mount(node, 16)) {
      Files.move(directory.resolve("node.img"), image.resolveSibling("other.img"));
      Files.createFile(marker);

      assertThatThrownBy(disk::cutPower).hasMessageContaining("refusing");

      assertThat(Files.writeString(marker, "in service")).hasContent("in service");
    }
  }

  @Test
  void itFillsUpAndHasRoomAgain() throws Exception {
    long free = Files.getFileStore(node).getUsableSpace();
    disk.fill(4);
    assertThat(Files.getFileStore(node).getUsableSpace()).isBetween(3L << 20, 4L << 20);
    disk.clear();
    assertThat(Files.getFileStore(node).getUsableSpace()).isEqualTo(free);
  }

  private static LevelDbStore openLevelDb(Path node) throws Exception {
    TestLibraries.load(LevelDbLibrary.EMBEDDED, node.resolveSibling("native"));
    return LevelDbStore.open(
        node.resolve("level"),
        new LevelDbStore.OpenOptions(LevelDbLibrary.EMBEDDED, 1 << 20, 1 << 20, 100, false));
  }

  /** Makes synced changes, then unsynced ones, and ends without closing anything. */
  static final class Writer {
    public static void main(String[] arguments) throws Exception {
      Path node = Path.of(arguments[0]);
      LevelDbStore level = openLevelDb(node);
      put(level, SYNCED);
      level.sync();
      for (String name : new String[] {"appended", "mapped", "moved", "deleted"}) {
        FileChannel.open(Files.writeString(node.resolve(name), "synced"), WRITE).force(true);
      }
      DurableFile.forceDirectory(node);

      put(level, UNSYNCED);
      Files.writeString(node.resolve("appended"), ", unsynced", APPEND);
      FileChannel.open(node.resolve("mapped"), READ, WRITE)
          .map(FileChannel.MapMode.READ_WRITE, 0, 1)
          .put((byte) 'S');
      Files.createFile(node.resolve("created"));
      Files.move(node.resolve("moved"), node.resolve("renamed"));
      Files.delete(node.resolve("deleted"));
      Runtime.getRuntime().halt(level.get(UNSYNCED).isPresent() ? 0 : 1);
    }

    private static void put(LevelDbStore level, byte[] key) {
      LevelDbBatch changes = level.newChanges();
      changes.put(key, key);
      level.apply(TermIndex.valueOf(1, key[0]), changes);
    }
  }
}
