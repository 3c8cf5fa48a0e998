package dev.staffetta.store;

import static dev.staffetta.store.TestStores.await;
import static dev.staffetta.store.TestStores.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.staffetta.store.api.StoreException;
import dev.staffetta.store.disk.RaftLogSegment;
import dev.staffetta.store.disk.RaftSegmentScan;
import dev.staffetta.store.disk.ReplicaDirectory;
import dev.staffetta.store.identity.SingleNodeRecovery;
import dev.staffetta.store.identity.StoreIdentity;
import dev.staffetta.store.keys.WriteBatch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A single node recovers all acknowledged writes, whatever a power cut left in its log. */
class TornLogTest {
  private static final int PAGE = 4096;
  private static final int WRITES = 40;
  private static final byte[] VALUE = noise(700);

  /** What follows the last complete entry. */
  enum Tear {
    HALF_AN_ENTRY,
    ONLY_ITS_LENGTH,
    HALF_AN_ENTRY_AND_WHOLE_ONES,
    A_LATER_PAGE_WITHOUT_AN_EARLIER_ONE,
    NOISE;

    byte[] behind(byte[] entry) {
      byte[] half = Arrays.copyOf(entry, entry.length / 2);
      return switch (this) {
        case HALF_AN_ENTRY -> half;
        case ONLY_ITS_LENGTH -> Arrays.copyOf(entry, 2);
        case HALF_AN_ENTRY_AND_WHOLE_ONES -> joined(half, entry, entry);
        case A_LATER_PAGE_WITHOUT_AN_EARLIER_ONE -> joined(new byte[PAGE], entry, entry);
        case NOISE -> noise(3 * PAGE);
      };
    }
  }

  @TempDir Path directory;

  @ParameterizedTest
  @EnumSource
  void tornLastEntryIsTruncated(Tear tear) throws IOException {
    Path crashed = crashed();
    RaftLogSegment log = openLog(crashed);
    byte[] file = Files.readAllBytes(log.path());
    int end = log.scan().end();
    byte[] torn = tear.behind(lastEntry(log, file));
    file = Arrays.copyOf(file, Math.max(file.length, end + torn.length + 4096));
    System.arraycopy(torn, 0, file, end, torn.length);
    Files.write(log.path(), file);
    assertThat(log.scan().isClean()).isFalse();
    assertStartsWithAll(crashed);
  }

  /** The log has just rolled over to a new segment. */
  @ParameterizedTest
  @EnumSource(
      value = Tear.class,
      names = {"HALF_AN_ENTRY", "A_LATER_PAGE_WITHOUT_AN_EARLIER_ONE", "NOISE"})
  void segmentFileWithoutAHeaderIsIgnored(Tear tear) throws IOException {
    Path crashed = crashed();
    RaftLogSegment log = openLog(crashed);
    RaftSegmentScan scan = log.scan();
    byte[] file = Files.readAllBytes(log.path());
    byte[] entry = lastEntry(log, file);
    Path next = log.path().resolveSibling("log_inprogress_" + scan.next());
    Files.write(next, Arrays.copyOf(tear.behind(entry), 1 << 20));
    Files.write(
        log.path().resolveSibling("log_" + log.first() + "-" + (scan.next() - 1)),
        Arrays.copyOf(file, scan.end()));
    Files.delete(log.path());
    assertStartsWithAll(crashed);
  }

  @Test
  void emptySegmentFileIsIgnored() throws IOException {
    Path crashed = crashed();
    RaftLogSegment log = openLog(crashed);
    RaftSegmentScan scan = log.scan();
    Files.createFile(log.path().resolveSibling("log_inprogress_" + scan.next()));
    Files.move(
        log.path(), log.path().resolveSibling("log_" + log.first() + "-" + (scan.next() - 1)));
    assertStartsWithAll(crashed);
  }

  /** A power cut may lose all of LevelDB's data, leaving only the Raft log. */
  @Test
  void lostLevelDbIsRebuiltFromALogWithATornTail() throws IOException {
    Path crashed = crashed();
    RaftLogSegment log = openLog(crashed);
    byte[] file = Files.readAllBytes(log.path());
    int end = log.scan().end();
    System.arraycopy(lastEntry(log, file), 0, file, end, 300);
    Files.write(log.path(), file);
    ReplicaDirectory.delete(group(crashed).resolve("level"));
    assertStartsWithAll(crashed);
  }

  /** The synced header page is lost, but LevelDB has applied all entries. */
  @Test
  void damageToAFullyAppliedLogIsTolerated() throws IOException {
    Path crashed = crashed();
    RaftLogSegment log = openLog(crashed);
    byte[] file = Files.readAllBytes(log.path());
    Arrays.fill(file, 0, PAGE, (byte) 0);
    Files.write(log.path(), file);
    assertStartsWithAll(crashed);
  }

  @Test
  void damageInAClosedSegmentIsReportedUnlessLevelDbHasAllOfIt() throws IOException {
    Path crashed = crashed();
    RaftLogSegment log = openLog(crashed);
    RaftSegmentScan scan = log.scan();
    byte[] file = Files.readAllBytes(log.path());
    file[scan.end() / 2] ^= 1;
    Path closed = log.path().resolveSibling("log_" + log.first() + "-" + (scan.next() - 1));
    Files.write(closed, file);
    Files.delete(log.path());
    Path levelDb = group(crashed).resolve("level");
    Path setAside = Files.move(levelDb, directory.resolve("level"));
    assertThatThrownBy(() -> TestStores.at(crashed, "partitions = 1").open().close())
        .isInstanceOf(StoreException.class)
        .hasMessageContaining("partition 0 cannot be opened: ")
        .hasMessageContaining("corrupted");
    assertThat(closed).hasBinaryContent(file);

    ReplicaDirectory.delete(levelDb);
    Files.move(setAside, levelDb);
    assertStartsWithAll(crashed);
  }

  /**
   * Recovery must truncate the log where startup would, or the survivor would see its old peers.
   */
  @ParameterizedTest
  @EnumSource
  void singleNodeRecoveryToleratesATornLogTail(Tear tear) throws Exception {
    try (StoreCluster cluster = StoreCluster.of(2, directory, "partitions = 1")) {
      put(cluster.leader(0), 0, WRITES);
      byte[] last = bytes("k" + (WRITES - 1));
      StoreCluster.soon().until(() -> cluster.node(2).reader(0).get(last).isPresent());
      cluster.stop(1);
      cluster.stop(2);
      Path left = directory.resolve("node2");
      RaftLogSegment log = openLog(left);
      byte[] file = Files.readAllBytes(log.path());
      byte[] behind = tear.behind(lastEntry(log, file));
      Files.write(log.path(), joined(file, behind, new byte[PAGE]));
      assertThat(SingleNodeRecovery.recover(left).kept()).containsExactly(0);
      cluster.open(2);
      put(cluster.leader(0), WRITES, WRITES + 1);
      assertHasAll(cluster.node(2), WRITES + 1);
    }
  }

  /** A node's directory as a crash leaves it. */
  private Path crashed() throws IOException {
    Path copy = directory.resolve("crashed");
    Path running = directory.resolve("running");
    try (Store store = TestStores.at(running, "partitions = 1").open()) {
      put(store, 0, WRITES);
      try (Stream<Path> files = Files.walk(running)) {
        for (Path file : files.toList()) {
          Files.copy(file, copy.resolve(running.relativize(file).toString()));
        }
      }
    }
    return copy;
  }

  private static void put(Store store, int from, int to) {
    for (int i = from; i < to; i++) {
      await(store.write(0, WriteBatch.uncheckedBuilder().put(bytes("k" + i), VALUE).build()));
    }
  }

  private static void assertStartsWithAll(Path store) {
    try (Store opened = TestStores.at(store, "partitions = 1").open()) {
      assertHasAll(opened, WRITES);
      put(opened, WRITES, WRITES + 1);
    }
    try (Store again = TestStores.at(store, "partitions = 1").open()) {
      assertHasAll(again, WRITES + 1);
    }
  }

  private static void assertHasAll(Store store, int writes) {
    for (int i = 0; i < writes; i++) {
      assertThat(store.reader(0).get(bytes("k" + i))).as("write %d", i).isPresent();
    }
  }

  private static RaftLogSegment openLog(Path store) throws IOException {
    List<RaftLogSegment> files = RaftLogSegment.in(group(store).resolve("current"));
    return files.stream().filter(RaftLogSegment::isOpen).findFirst().orElseThrow();
  }

  private static Path group(Path store) throws IOException {
    String group = StoreIdentity.existing(store).group(0).getUuid().toString();
    return store.resolve("raft").resolve(group);
  }

  private static byte[] lastEntry(RaftLogSegment log, byte[] file) {
    RaftSegmentScan all = RaftSegmentScan.of(file, log.first(), log.last());
    RaftSegmentScan others = RaftSegmentScan.of(file, log.first(), OptionalLong.of(all.next() - 2));
    return Arrays.copyOfRange(file, others.end(), all.end());
  }

  private static byte[] noise(int size) {
    byte[] noise = new byte[size];
    new Random(size).nextBytes(noise);
    return noise;
  }

  private static byte[] joined(byte[]... parts) {
    byte[] all = new byte[Arrays.stream(parts).mapToInt(part -> part.length).sum()];
    int at = 0;
    for (byte[] part : parts) {
      System.arraycopy(part, 0, all, at, part.length);
      at += part.length;
    }
    return all;
  }
}
