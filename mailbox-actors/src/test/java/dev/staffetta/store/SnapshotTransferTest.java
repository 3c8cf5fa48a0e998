package dev.staffetta.store;

import static dev.staffetta.store.TestStores.await;
import static dev.staffetta.store.TestStores.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.store.api.PartitionStatus;
import dev.staffetta.store.api.StoreException;
import dev.staffetta.store.keys.KeyRange;
import dev.staffetta.store.keys.KeyValueScan;
import dev.staffetta.store.keys.WriteBatch;
import dev.staffetta.store.replica.ReplicaTestAccess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A replica rejoins during writes, after the entries that it missed were truncated. */
@Tag("release")
class SnapshotTransferTest {
  private static final KeyRange ALL = new KeyRange(new byte[] {1}, new byte[] {(byte) 0xFF});
  private static final int VALUE_BYTES = 20_000;

  @TempDir Path directory;
  private StoreCluster cluster;

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void replicaBehindATruncatedLogCatchesUpBySnapshotUnderLoad() throws Exception {
    openThree("transfers.bytes-per-second = 16M");
    int away = behind(1_000);
    Load load = new Load(1_000);
    cluster.open(away);
    AtomicBoolean seen = new AtomicBoolean();
    Awaitility.await()
        .atMost(Duration.ofSeconds(60))
        .pollInterval(Duration.ofMillis(20))
        .ignoreExceptionsInstanceOf(StoreException.class)
        .until(
            () -> {
              PartitionStatus status = cluster.node(away).status().get(0);
              seen.compareAndSet(false, status.transfer().isPresent());
              return cluster.node(away).reader(0).get(key(999)).isPresent();
            });
    assertThat(seen).as("it was seen to be received").isTrue();
    int written = load.stop();
    assertThat(written).isGreaterThan(1_000);
    requireEqual(written);
  }

  @Test
  void transferCompletesAfterTheReceiverRestartsHalfway() throws Exception {
    openThree("transfers.bytes-per-second = 4M");
    int away = behind(700);
    cluster.open(away);
    awaitHalf(away);
    cluster.stop(away);
    cluster.open(away);
    awaitKey(away, 699);
    requireEqual(700);
    assertThat(replicaFiles(away)).contains("level").noneMatch(n -> n.startsWith("level."));
  }

  @Test
  void transferCompletesAfterALeaderFailoverHalfway() throws Exception {
    openThree("transfers.bytes-per-second = 4M");
    int away = behind(700);
    int old = cluster.number(cluster.leader(0));
    cluster.open(away);
    awaitHalf(away);
    cluster.stop(old);
    // The election needs the returning replica, which votes for the longer log.
    awaitKey(away, 699);
    assertThat(cluster.number(cluster.leader(0))).isNotIn(old, away);
    requireEqual(700);
  }

  @Test
  void anElectionTimeoutDuringASnapshotNotificationDoesNotCloseTheReplica() throws Exception {
    openThree("transfers.bytes-per-second = 16M");
    // So that the follower's log has no earlier configuration to fall back on.
    truncatePastConfiguration();
    int away = behind(700);
    try (StalledSnapshotNotification stalled = new StalledSnapshotNotification()) {
      cluster.open(away);
      RaftServer.Division replica = ReplicaTestAccess.division(cluster.node(away), 0);
      stalled.awaitElection(StoreCluster.name(away));
      awaitKey(away, 699);
      assertThat(replica.getInfo().getLifeCycleState()).isEqualTo(LifeCycle.State.RUNNING);
    }
    requireEqual(700);
  }

  private void openThree(String line) {
    cluster =
        StoreCluster.of(
            3,
            directory,
            "partitions = 1",
            "raft.election-timeout = 1s",
            "raft.segment-bytes = 2M",
            "raft.truncate-after-bytes = 2M",
            "write-timeout = 30s",
            line);
  }

  /** Stops a follower and truncates the log far past its position; returns its node number. */
  private int behind(int values) {
    int away = cluster.number(cluster.leader(0)) % 3 + 1;
    write(0, 10);
    long last = ReplicaTestAccess.division(cluster.leader(0), 0).getRaftLog().getNextIndex();
    cluster.stop(away);
    write(10, values);
    cutLogs(Math.max(20, last));
    return away;
  }

  /** Each election appends a configuration, so the writes are repeated if one came in between. */
  private void truncatePastConfiguration() {
    long configuration;
    do {
      configuration = configurationIndex();
      write(0, 500);
    } while (configuration != configurationIndex());
    cutLogs(configuration);
  }

  private long configurationIndex() {
    return ReplicaTestAccess.division(cluster.leader(0), 0).getRaftConf().getLogEntryIndex();
  }

  /** The replicas were fetched just now, so the log would be kept for a while. */
  private void cutLogs(long beyond) {
    // A follower that is still behind would get a snapshot instead, and have no log at all.
    cluster.all().forEach(store -> await(store.barrier(0)));
    for (Store store : cluster.all()) {
      ReplicaTestAccess.cutLog(store, 0);
      Awaitility.await()
          .until(() -> ReplicaTestAccess.division(store, 0).getRaftLog().getStartIndex() > beyond);
    }
  }

  private void awaitHalf(int node) {
    Awaitility.await()
        .atMost(Duration.ofSeconds(90))
        .pollInterval(Duration.ofMillis(10))
        .until(
            () ->
                cluster.node(node).status().get(0).transfer().stream()
                    .anyMatch(t -> t.bytes() > 2_000_000 && t.bytes() < t.ofBytes()));
  }

  private void awaitKey(int node, int number) {
    Awaitility.await()
        .atMost(Duration.ofSeconds(90))
        .ignoreExceptionsInstanceOf(StoreException.class)
        .until(() -> cluster.node(node).reader(0).get(key(number)).isPresent());
  }

  /** Writes continuously, with many writes in flight, until stopped. */
  private final class Load {
    private final AtomicBoolean stopped = new AtomicBoolean();
    private final AtomicInteger next;
    private final CompletableFuture<Void> done;

    Load(int first) {
      next = new AtomicInteger(first);
      Store leader = cluster.leader(0);
      done =
          CompletableFuture.runAsync(
              () -> {
                Semaphore window = new Semaphore(16);
                while (!stopped.get()) {
                  window.acquireUninterruptibly();
                  var unused =
                      leader
                          .write(0, put(next.getAndIncrement()))
                          .whenComplete((written, failure) -> window.release());
                }
                window.acquireUninterruptibly(16);
              },
              task -> new Thread(task, "load").start());
    }

    /** Returns how many values there are now. */
    int stop() throws Exception {
      stopped.set(true);
      done.get(60, TimeUnit.SECONDS);
      return next.get();
    }
  }

  private void write(int from, int to) {
    Store leader = cluster.leader(0);
    Semaphore window = new Semaphore(32);
    for (int i = from; i < to; i++) {
      window.acquireUninterruptibly();
      var unused = leader.write(0, put(i)).whenComplete((written, failure) -> window.release());
    }
    window.acquireUninterruptibly(32);
    assertThat(leader.reader(0).get(key(to - 1))).isPresent();
  }

  private static WriteBatch put(int number) {
    byte[] value = new byte[VALUE_BYTES];
    new Random(number).nextBytes(value);
    return WriteBatch.uncheckedBuilder().put(key(number), value).build();
  }

  private static byte[] key(int number) {
    return bytes(String.format("k%07d", number));
  }

  private void requireEqual(int values) {
    String expected = digest(cluster.leader(0), values);
    for (Store store : cluster.all()) {
      await(store.barrier(0));
      assertThat(digest(store, values)).isEqualTo(expected);
    }
  }

  /** Number of pairs and a checksum of all keys and values. */
  private static String digest(Store store, int values) {
    CRC32C crc = new CRC32C();
    int count = 0;
    try (KeyValueScan scan = store.reader(0).scan(ALL)) {
      while (scan.hasNext()) {
        KeyValueScan.Pair pair = scan.next();
        crc.update(pair.key());
        crc.update(pair.value());
        count++;
      }
    }
    assertThat(count).isEqualTo(values);
    return count + " " + crc.getValue();
  }

  private List<String> replicaFiles(int node) throws IOException {
    try (Stream<Path> files = Files.walk(directory.resolve(StoreCluster.name(node)), 3)) {
      return files.map(file -> file.getFileName().toString()).toList();
    }
  }
}
