package dev.staffetta.store;

import static dev.staffetta.store.StoreCluster.soon;
import static dev.staffetta.store.TestStores.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.primitives.Bytes;
import dev.staffetta.store.api.PartitionStatus.Verification;
import dev.staffetta.store.keys.StoreKeys;
import dev.staffetta.store.keys.WriteBatch;
import dev.staffetta.store.replica.ReplicaTestAccess;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Damage is found by verification or by a read, and repaired from another replica. */
@Tag("release")
class ScrubbingTest {
  private static final int CHUNKS = 100;
  private static final int RECORD_HEADER_BYTES = 38;

  @TempDir static Path directory;
  private static StoreCluster cluster;

  @BeforeAll
  static void open() {
    cluster =
        StoreCluster.of(
            3,
            directory,
            "partitions = 1",
            "raft.election-timeout = 2s",
            "volumes.size-bytes = 1M",
            "volumes.compact-above = 1");
    cluster.all().forEach(store -> store.replicas().updateNodeAddresses(cluster.peers(1, 2, 3)));
    TestChunks.write(cluster.node(1), 0, CHUNKS);
    cluster.all().forEach(store -> await(store.barrier(0)));
  }

  @AfterAll
  static void close() {
    cluster.close();
  }

  @Test
  void aFlippedBitIsFoundAndOnlyItsChunkIsReplaced() throws IOException {
    Store store = cluster.node(1);
    long before = verifyAll().get(0).repairedChunks();
    TestChunks.flipBit(volume(1, 2), 70_000);
    List<Verification> after = verifyAll();
    assertThat(after.get(0).repairedChunks()).isEqualTo(before + 1);
    assertThat(after)
        .allMatch(found -> found.isCompared() && !found.differs() && found.damagedChunks() == 0);
    TestChunks.assertHas(store, 0, CHUNKS);
    assertThat(status(store).repairedChunks()).isEqualTo(before + 1);
  }

  @Test
  void aReadFromALostVolumeSucceedsAndTheRestOfItIsRepairedUnasked() throws IOException {
    Store store = cluster.node(2);
    long before = status(store).repairedChunks();
    Path lost = volume(2, 1);
    long chunks = Files.size(lost) / TestChunks.BYTES;
    Files.write(lost, new byte[0]);
    assertThat(store.reader(0).get(TestChunks.key(0)).orElseThrow()).isEqualTo(TestChunks.value(0));
    soon().until(() -> status(store).repairedChunks() == before + chunks && !Files.exists(lost));
    TestChunks.assertHas(store, 0, CHUNKS);
  }

  @Test
  void aChunkThatChangedBeforeItsRecordGotItsCrcIsRepairedAfterARead() throws IOException {
    Store store = cluster.node(3);
    long before = status(store).repairedChunks();
    Path file = volume(3, 1);
    ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file));
    int record = Bytes.indexOf(bytes.array(), TestChunks.value(0)) - RECORD_HEADER_BYTES;
    bytes.array()[record + 100] ^= 1;
    CRC32C crc = new CRC32C();
    crc.update(bytes.array(), record + 4, bytes.getInt(record + 4) - 4);
    Files.write(file, bytes.putInt(record, (int) crc.getValue()).array(), StandardOpenOption.WRITE);

    assertThat(store.reader(0).get(TestChunks.key(0)).orElseThrow()).isEqualTo(TestChunks.value(0));
    soon().until(() -> status(store).repairedChunks() == before + 1);
  }

  @Test
  void aReplicaThatDiffersFromTwoOthersIsRebuilt() {
    byte[] key = TestStores.bytes("setting");
    await(cluster.node(1).writeAtLeader(0, WriteBatch.uncheckedBuilder().put(key, key).build()));
    Store store = cluster.node(3);
    await(store.barrier(0));
    TestStores.loseHere(store, key);
    await(store.replicas().requestVerification(0));
    soon().ignoreExceptions().until(() -> store.reader(0).get(key).isPresent());
    soon()
        .until(
            () ->
                cluster.all().stream().allMatch(each -> each.status().get(0).peers().size() == 3));
    assertThat(verifyAll()).allMatch(found -> found.isCompared() && !found.differs());
    TestChunks.assertHas(store, 0, CHUNKS);
  }

  @Test
  void withoutAnotherReplicaDamageIsReportedAtTheScheduledTime(@TempDir Path alone)
      throws IOException {
    try (Store store = TestStores.at(alone, "partitions = 1", "scrub.interval = 1s").open()) {
      TestChunks.write(store, 0, 10);
      TestChunks.flipBit(TestChunks.files(alone, ".vol").get(0), 100);
      soon().until(() -> status(store).damagedChunks() == 1 && status(store).round() > 0);
      assertThat(status(store).isCompared()).isFalse();
      assertThatThrownBy(() -> store.reader(0).get(TestChunks.key(0)))
          .hasMessageContaining("no other replica");
      assertThat(store.reader(0).get(TestChunks.key(1)).orElseThrow())
          .isEqualTo(TestChunks.value(1));

      await(store.write(0, WriteBatch.uncheckedBuilder().delete(TestChunks.key(0)).build()));
      soon().until(() -> status(store).damagedChunks() == 0);
    }
  }

  @Test
  void aRoundInTheFutureDoesNotStopTheSchedule(@TempDir Path alone) {
    long future = Instant.now().plus(Duration.ofDays(30)).toEpochMilli();
    try (Store store = TestStores.at(alone, "partitions = 1", "scrub.interval = 1s").open()) {
      soon().until(() -> status(store).round() > 0);
      await(
          store.write(
              0,
              WriteBatch.uncheckedBuilder()
                  .put(
                      StoreKeys.verificationRequest(),
                      ByteBuffer.allocate(Long.BYTES + 1).putLong(future).array())
                  .build()));
      soon().until(() -> status(store).round() > future);
    }
  }

  @Test
  void withoutAnotherReplicaDamageInLevelDbEndsTheVerification(@TempDir Path alone)
      throws IOException {
    try (Store store = TestStores.at(alone, "partitions = 1").open()) {
      for (int i = 0; i < 10; i++) {
        await(
            store.write(
                0,
                WriteBatch.uncheckedBuilder()
                    .put(TestStores.bytes("k" + i), TestChunks.value(i))
                    .build()));
      }
    }
    // Opening turns LevelDB's log into a table.
    TestStores.at(alone, "partitions = 1").open().close();
    TestChunks.flipBit(TestChunks.tables(alone).get(0), 300_000);
    try (Store store = TestStores.at(alone, "partitions = 1").open()) {
      assertThat(
              TestStores.awaitVerified(store, await(store.replicas().requestVerification(0)))
                  .isMetadataDamaged())
          .isTrue();
    }
  }

  private static List<Verification> verifyAll() {
    long round = await(cluster.node(2).replicas().requestVerification(0));
    return cluster.all().stream().map(store -> TestStores.awaitVerified(store, round)).toList();
  }

  private static Verification status(Store store) {
    return store.status().get(0).verification().orElseThrow();
  }

  private static Path volume(int node, int number) {
    return ReplicaTestAccess.directory(cluster.node(node), 0)
        .root()
        .resolve("volumes/0000000" + number + ".vol");
  }
}
