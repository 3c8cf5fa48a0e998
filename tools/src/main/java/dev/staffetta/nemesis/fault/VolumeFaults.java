package dev.staffetta.nemesis.fault;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Damages the files of one node's store. */
final class VolumeFaults {
  private static final int FLIPPED_BITS = 20;

  private final Path node;
  private final Path ledgers;

  /**
   * @param node its directory
   * @param ledgers where {@link SlowFsyncAgent} records what was forced
   */
  VolumeFaults(Path node, Path ledgers) {
    this.node = node;
    this.ledgers = ledgers;
  }

  void flipBits(Random random) throws IOException {
    List<Path> volumes = volumes();
    for (int i = 0; i < FLIPPED_BITS && !volumes.isEmpty(); i++) {
      Path volume = volumes.get(random.nextInt(volumes.size()));
      try (FileChannel file =
          FileChannel.open(volume, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
        long offset = random.nextLong(Math.max(1, file.size()));
        ByteBuffer one = ByteBuffer.allocate(1);
        if (file.read(one, offset) == 1) {
          file.write(one.put(0, (byte) (one.get(0) ^ (1 << random.nextInt(8)))).flip(), offset);
        }
      } catch (NoSuchFileException compactedMeanwhile) {
        volumes.remove(volume);
      }
    }
  }

  void loseVolume(Random random) throws IOException {
    List<Path> volumes = volumes();
    if (!volumes.isEmpty()) {
      Files.deleteIfExists(volumes.get(random.nextInt(volumes.size())));
    }
  }

  /**
   * Takes from the volumes and Raft logs of a process that was killed what it had not forced.
   * LevelDB keeps all its writes, which is the worst case for pointers.
   */
  void dropUnsyncedWrites(long pid, Random random) throws IOException {
    Map<String, Long> forced = read(SlowFsyncAgent.volumeLedger(ledgers));
    for (Path volume : volumes()) {
      drop(volume, forced.getOrDefault(SlowFsyncAgent.identity(volume), 0L), random);
    }
    for (Map.Entry<String, Long> log : read(SlowFsyncAgent.logLedger(ledgers, pid)).entrySet()) {
      Path file = Path.of(log.getKey());
      if (Files.exists(file)) {
        drop(file, log.getValue(), random);
      }
    }
  }

  /** The file gets shorter, or keeps its length and has zeros. */
  private static void drop(Path path, long durable, Random random) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
      long length = file.length();
      if (durable < length) {
        file.setLength(random.nextBoolean() ? durable : random.nextLong(durable, length));
        if (random.nextBoolean()) {
          file.setLength(length);
        }
      }
    }
  }

  private static Map<String, Long> read(Path ledger) throws IOException {
    Map<String, Long> forced = new HashMap<>();
    if (Files.exists(ledger)) {
      // Running nodes still append, so the last line may be incomplete.
      try (Stream<String> lines = Files.lines(ledger)) {
        lines
            .map(line -> line.split(" ", 2))
            .filter(fields -> fields.length == 2)
            .forEach(fields -> forced.put(fields[1], Long.valueOf(fields[0])));
      }
    }
    return forced;
  }

  List<Path> volumes() {
    return children(node.resolve("store/raft"))
        .flatMap(group -> children(group.resolve("volumes")))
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
