package dev.staffetta.nemesis.fault;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds and damages the files of one node's store. */
final class StoreFiles {
  private static final int FLIPPED_BITS = 20;
  private static final int ROTTEN_BYTES = 3;
  private static final int NEWEST_BYTES = 2 << 10;
  private static final int TORN_TAIL_BYTES = 128 << 10;

  private final Path node;

  StoreFiles(Path node) {
    this.node = node;
  }

  void flipBits(Random random) throws IOException {
    List<Path> volumes = volumes();
    for (int i = 0; i < FLIPPED_BITS && !volumes.isEmpty(); i++) {
      flipBits(volumes.get(random.nextInt(volumes.size())), 1, Integer.MAX_VALUE, random);
    }
  }

  /** Changes a few bytes of each file of a kind; often the newest, which have the fewest copies. */
  void rot(FileKind kind, Random random) throws IOException {
    int lastBytes = random.nextBoolean() ? NEWEST_BYTES : Integer.MAX_VALUE;
    for (Path file : files(kind)) {
      flipBits(file, ROTTEN_BYTES, lastBytes, random);
    }
  }

  /** Spares the zeros at the end, which are preallocated and may be written at any moment. */
  private static void flipBits(Path path, int count, int lastBytes, Random random)
      throws IOException {
    try (FileChannel file =
        FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      byte[] bytes = Files.readAllBytes(path);
      int used = bytes.length;
      while (used > 0 && bytes[used - 1] == 0) {
        used--;
      }
      for (int i = 0; i < count && used > 0; i++) {
        int offset = used - 1 - random.nextInt(Math.min(used, lastBytes));
        bytes[offset] ^= (byte) (1 << random.nextInt(8));
        file.write(ByteBuffer.wrap(bytes, offset, 1), offset);
      }
      // Or else a power cut would repair it.
      file.force(false);
    } catch (NoSuchFileException compactedMeanwhile) {
      // Its data is in a newer file.
    }
  }

  void loseVolume(Random random) throws IOException {
    List<Path> volumes = volumes();
    if (!volumes.isEmpty()) {
      Files.deleteIfExists(volumes.get(random.nextInt(volumes.size())));
    }
  }

  /**
   * Writes some unsynced data of a stopped node to its disk, as the kernel may at any time: none;
   * all of LevelDB's, which is the worst case for its pointers into volumes; or a random range near
   * the end of each file, which leaves torn writes.
   */
  void writeBackSome(LoopDisk disk, Random random) throws IOException, InterruptedException {
    int choice = random.nextInt(3);
    if (choice == 1) {
      for (Path file : files(FileKind.LEVELDB_LOG)) {
        disk.writeBack(file, 0, Files.size(file));
      }
    } else if (choice == 2) {
      for (FileKind kind : List.of(FileKind.VOLUME, FileKind.RAFT_LOG, FileKind.LEVELDB_LOG)) {
        for (Path file : files(kind)) {
          long from = Math.max(0, Files.size(file) - random.nextInt(TORN_TAIL_BYTES));
          disk.writeBack(file, from, random.nextInt(1, TORN_TAIL_BYTES / 2));
        }
      }
    }
  }

  List<Path> volumes() {
    return files(FileKind.VOLUME);
  }

  List<Path> files(FileKind kind) {
    return children(node.resolve("store/raft"))
        .flatMap(group -> children(group.resolve(kind.directory())))
        .filter(kind::matches)
        .sorted()
        .collect(Collectors.toCollection(ArrayList::new));
  }

  /** Directories come and go while a node runs. */
  private static Stream<Path> children(Path directory) {
    return Stream.ofNullable(directory.toFile().list())
        .flatMap(Arrays::stream)
        .map(directory::resolve);
  }
}
