package dev.staffetta.store.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.stream.LongStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogOutputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.SizeInBytes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses log segments that Ratis itself writes and reads. */
class RaftLogTailRepairTest {
  private static final int FIRST = 40;
  private static final int BLOCK = 512;
  private static final SizeInBytes LARGEST = SizeInBytes.valueOf("1MB");
  private static final long NOTHING = FIRST - 1;

  /**
   * Only some entries were fsynced. A power cut leaves each later block in any of its earlier
   * states, padded with zeros. A group of one or two also tolerates a block that ends at any byte.
   */
  @Property(tries = 300)
  void powerCutLosesNoSyncedEntries(@ForAll long seed) throws IOException {
    Random random = new Random(seed);
    Path directory = Files.createTempDirectory("log-end");
    try {
      Path file = directory.resolve("log_inprogress_" + FIRST);
      int forced = random.nextInt(20);
      int unforced = random.nextInt(20);
      List<Integer> ends = write(file, random, forced + unforced);
      byte[] bytes = Files.readAllBytes(file);
      int end = ends.get(ends.size() - 1);
      int from = ends.get(forced);
      int replicas = 1 + random.nextInt(3);
      for (int block = from / BLOCK; block * BLOCK < end; block++) {
        int begin = Math.max(from, block * BLOCK);
        int keeps = random.nextInt(3) == 0 ? BLOCK : random.nextInt(4) * random.nextInt(BLOCK);
        int zeroFrom = Math.min((block + 1) * BLOCK, begin + keeps);
        if (replicas == 3 && zeroFrom < (block + 1) * BLOCK) {
          int torn = zeroFrom;
          zeroFrom = ends.stream().filter(at -> at <= torn).reduce(begin, Math::max);
        }
        Arrays.fill(bytes, zeroFrom, Math.min((block + 1) * BLOCK, bytes.length), (byte) 0);
      }
      int size = random.nextBoolean() ? bytes.length : from + random.nextInt(bytes.length - from);
      Files.write(file, Arrays.copyOf(bytes, size));

      OptionalLong asRecovered = RaftLogTailRepair.lastCompleteIndex(directory);
      assertThat(RaftLogTailRepair.truncateTornTail(directory, NOTHING, replicas)).isFalse();
      List<Long> left = read(directory);
      assertThat(left)
          .hasSizeBetween(forced, forced + unforced)
          .isEqualTo(LongStream.range(FIRST, FIRST + left.size()).boxed().toList());
      assertThat(asRecovered)
          .isEqualTo(
              left.isEmpty() ? OptionalLong.empty() : OptionalLong.of(FIRST + left.size() - 1L));
      assertThat(RaftLogTailRepair.lastCompleteIndex(directory)).isEqualTo(asRecovered);
    } finally {
      ReplicaDirectory.delete(directory);
    }
  }

  /** The entry may have been acknowledged, although LevelDB has not applied it. */
  @Property(tries = 100)
  void aRottenEntryIsNotTakenForATornTail(@ForAll long seed) throws IOException {
    Random random = new Random(seed);
    Path directory = Files.createTempDirectory("log-end");
    try {
      Path file = directory.resolve("log_inprogress_" + FIRST);
      int entries = 1 + random.nextInt(10);
      List<Integer> ends = write(file, random, entries);
      int entry = random.nextInt(entries);
      int afterLength = ends.get(entry) + 2;
      byte[] bytes = Files.readAllBytes(file);
      bytes[random.nextInt(afterLength, ends.get(entry + 1))] ^= (byte) (1 << random.nextInt(8));
      Files.write(file, bytes);

      assertThatThrownBy(() -> RaftLogTailRepair.truncateTornTail(directory, NOTHING, 3))
          .isInstanceOf(DamagedReplicaException.class);
    } finally {
      ReplicaDirectory.delete(directory);
    }
  }

  @Test
  void aGapBetweenSegmentsIsDamageUnlessLevelDbHasAllBeforeIt(@TempDir Path directory)
      throws IOException {
    for (String name : List.of("log_40-49", "log_50-59", "log_inprogress_60")) {
      write(directory.resolve(name), new Random(6), 10);
    }
    Files.delete(directory.resolve("log_50-59"));
    RaftLogFiles files = new RaftLogFiles(directory);

    assertThatThrownBy(() -> files.prepare(Optional.of(TermIndex.valueOf(3, 58)), 3))
        .isInstanceOf(DamagedReplicaException.class)
        .hasMessageEndingWith("log_inprogress_60 does not follow entry 49");
    files.prepare(Optional.of(TermIndex.valueOf(3, 59)), 3);
    assertThat(read(directory)).startsWith(60L).hasSize(10);
  }

  @Test
  void aSegmentWhoseRenameWasLostIsClosed(@TempDir Path directory) throws IOException {
    write(directory.resolve("log_inprogress_40"), new Random(7), 10);
    write(directory.resolve("log_inprogress_50"), new Random(7), 10);

    new RaftLogFiles(directory).prepare(Optional.of(TermIndex.valueOf(3, 52)), 3);

    assertThat(directory.resolve("log_40-49")).exists();
    assertThat(read(directory)).hasSize(20);
  }

  /** Reading a directory fails as reading a bad sector does. */
  @Test
  void aSegmentThatCannotBeReadIsDamage(@TempDir Path directory) throws IOException {
    Files.createDirectory(directory.resolve("log_0-9"));

    assertThatThrownBy(() -> new RaftLogFiles(directory).prepare(Optional.empty(), 3))
        .isInstanceOf(DamagedReplicaException.class)
        .hasMessageContaining("log_0-9 cannot be read");
  }

  @Test
  void intactLogIsLeftUnchanged(@TempDir Path directory) throws IOException {
    Path file = directory.resolve("log_inprogress_" + FIRST);
    write(file, new Random(1), 10);
    byte[] before = Files.readAllBytes(file);
    assertThat(RaftLogTailRepair.truncateTornTail(directory, FIRST + 9, 3)).isFalse();
    assertThat(file).hasBinaryContent(before);
  }

  /** This many entries are never written between two fsyncs, so the broken one was durable. */
  @Test
  void badEntryFollowedByManyIntactOnesIsCorruptionAndNotATornTail(@TempDir Path directory)
      throws IOException {
    Path file = directory.resolve("log_inprogress_" + FIRST);
    List<Integer> ends = write(file, new Random(2), 200);
    byte[] bytes = Files.readAllBytes(file);
    bytes[ends.get(3) + 20] ^= 1;
    Files.write(file, bytes);
    assertThatThrownBy(() -> RaftLogTailRepair.truncateTornTail(directory, NOTHING, 1))
        .isInstanceOf(DamagedReplicaException.class)
        .hasMessageContaining(file + " is damaged at byte " + ends.get(3));
    assertThat(file).hasBinaryContent(bytes);
  }

  /** Entries that LevelDB has applied were already acknowledged. */
  @Test
  void damageToAnAppliedEntryIsCorruptionAndNotATornTail(@TempDir Path directory)
      throws IOException {
    Path file = directory.resolve("log_inprogress_" + FIRST);
    List<Integer> ends = write(file, new Random(3), 10);
    byte[] bytes = Files.readAllBytes(file);
    bytes[ends.get(3) + 20] ^= 1;
    Files.write(file, bytes);
    assertThatThrownBy(() -> RaftLogTailRepair.truncateTornTail(directory, FIRST + 9, 3))
        .isInstanceOf(DamagedReplicaException.class);
    assertThatThrownBy(() -> RaftLogTailRepair.truncateTornTail(directory, FIRST + 5, 1))
        .as("entries that only the log has")
        .isInstanceOf(DamagedReplicaException.class);
    assertThat(RaftLogTailRepair.truncateTornTail(directory, FIRST + 9, 1))
        .as("LevelDB has all of it")
        .isTrue();
  }

  @Test
  void truncationAtTheFirstDamageSetsTheOriginalFilesAside(@TempDir Path directory)
      throws IOException {
    Path log = Files.createDirectory(directory.resolve("current"));
    Path closed = log.resolve("log_40-49");
    List<Integer> ends = write(closed, new Random(4), 10);
    write(log.resolve("log_50-59"), new Random(5), 10);
    byte[] bytes = Files.readAllBytes(closed);
    bytes[ends.get(6) + 20] ^= 1;
    Files.write(closed, bytes);
    Path aside = directory.resolve("aside");
    RaftLogTailRepair.truncateAtFirstDamage(log, aside);
    assertThat(read(log)).containsExactly(40L, 41L, 42L, 43L, 44L, 45L);
    assertThat(RaftLogTailRepair.lastCompleteIndex(log)).hasValue(45);
    assertThat(aside.resolve("log_40-49")).hasBinaryContent(bytes);
    assertThat(aside.resolve("log_50-59")).exists();
  }

  /** Writes a segment; returns the end offsets of its header and of each entry. */
  private static List<Integer> write(Path file, Random random, int entries) throws IOException {
    List<Integer> ends = new ArrayList<>(List.of(8));
    long first = RaftLogSegment.in(file.getParent()).size() * 10L + FIRST;
    // Left open, as a crash leaves it: closing cuts the zeros off.
    @SuppressWarnings("resource")
    SegmentedRaftLogOutputStream out =
        new SegmentedRaftLogOutputStream(
            file.toFile(), false, 1 << 20, 64 << 10, ByteBuffer.allocateDirect(1 << 20));
    for (int i = 0; i < entries; i++) {
      byte[] data = new byte[random.nextInt(4) == 0 ? random.nextInt(5_000) : random.nextInt(300)];
      random.nextBytes(data);
      LogEntryProto entry =
          LogEntryProto.newBuilder()
              .setTerm(3)
              .setIndex(first + i)
              .setStateMachineLogEntry(
                  StateMachineLogEntryProto.newBuilder().setLogData(ByteString.copyFrom(data)))
              .build();
      out.write(entry);
      int size = entry.getSerializedSize();
      int varint = size < 1 << 7 ? 1 : size < 1 << 14 ? 2 : 3;
      ends.add(ends.get(i) + varint + size + 4);
    }
    out.flush();
    return ends;
  }

  /** Reads the log as strictly as Ratis does at startup. */
  private static List<Long> read(Path directory) throws IOException {
    List<Long> found = new ArrayList<>();
    for (RaftLogSegment file : RaftLogSegment.in(directory)) {
      LogSegmentPath segment = LogSegmentPath.matchLogSegment(file.path());
      if (segment != null) {
        LogSegment.readSegmentFile(
            file.path().toFile(),
            segment.getStartEnd(),
            LARGEST,
            CorruptionPolicy.EXCEPTION,
            null,
            entry -> found.add(entry.getIndex()));
      }
    }
    return found;
  }
}
