package dev.staffetta.store.snapshot;

import static dev.staffetta.store.TestStores.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.staffetta.config.StoreSettings;
import dev.staffetta.store.api.PartitionStatus;
import dev.staffetta.store.disk.ReplicaDirectory;
import dev.staffetta.store.keys.KeyRange;
import dev.staffetta.store.keys.KeyValueScan;
import dev.staffetta.store.keys.ReplicaReader;
import dev.staffetta.store.leveldb.LevelDbLibrary;
import dev.staffetta.store.leveldb.LevelDbStore;
import dev.staffetta.store.proto.DigestReply;
import dev.staffetta.store.proto.SnapshotReply;
import dev.staffetta.store.proto.SnapshotRequest;
import dev.staffetta.store.volume.ChunkSource;
import dev.staffetta.store.volume.ReplicaChanges;
import dev.staffetta.store.volume.ReplicaStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.protocol.TermIndex;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Snapshot transfers over a fake network. */
class SnapshotReceiverTest {
  private static final TermIndex AT = TermIndex.valueOf(3, 500);
  private static final RaftPeer ONE = RaftPeer.newBuilder().setId("one").build();
  private static final RaftPeer TWO = RaftPeer.newBuilder().setId("two").build();
  private static final KeyRange ALL = new KeyRange(new byte[0], new byte[] {(byte) 0xFF});
  private static final int CHUNK_BYTES = 1_000;
  private static final long KEPT_FREE = 1 << 20;

  @TempDir Path root;

  private final List<AutoCloseable> open = new ArrayList<>();
  private final List<Long> requestedChunks = new CopyOnWriteArrayList<>();
  private final AtomicLong freeBytes = new AtomicLong(1L << 40);
  private LevelDbStore.OpenOptions openOptions;
  private ReplicaStore level;
  private ReplicaStore existingReplica;
  private SnapshotTransferManager transfers;
  private SnapshotSource firstSource;
  private SnapshotSource secondSource;
  private ReplicaDirectory directory;
  private SnapshotReceiver receiver;

  /** Transforms each reply in transit; throwing drops it. */
  private volatile UnaryOperator<SnapshotReply> network = UnaryOperator.identity();

  @BeforeEach
  void fill() throws Exception {
    openOptions =
        new LevelDbStore.OpenOptions(
            LevelDbLibrary.choose(true, root.resolve("native")), 64 << 10, 1 << 20, 100, true);
    level = withoutVolumes("source");
    existingReplica = withoutVolumes("present");
    open.add(existingReplica);
    Random random = new Random(7);
    ReplicaChanges changes = level.newChanges();
    for (int i = 0; i < 300; i++) {
      byte[] value = new byte[random.nextInt(300)];
      random.nextBytes(value);
      changes.put(bytes(String.format("k%04d", i)), value);
    }
    changes.put(bytes("large"), new byte[5 * CHUNK_BYTES]);
    changes.put(bytes("empty"), new byte[0]);
    level.apply(AT, changes);
    transfers =
        new SnapshotTransferManager(
            new StoreSettings.Transfers(1 << 30, 2, 2),
            CHUNK_BYTES,
            (group, peer) -> new TestConnection(peer),
            new DiskSpaceReservations(freeBytes::get, KEPT_FREE, 2, Duration.ofMillis(50)));
    firstSource =
        new SnapshotSource(
            "one",
            transfers,
            () -> level,
            round -> DigestReply.getDefaultInstance(),
            query -> false);
    secondSource =
        new SnapshotSource(
            "two",
            transfers,
            () -> level,
            round -> DigestReply.getDefaultInstance(),
            query -> false);
    directory = new ReplicaDirectory(Files.createDirectories(root.resolve("target")));
    receiver =
        new SnapshotReceiver(
            "three",
            RaftGroupId.randomId(),
            transfers,
            openOptions,
            () -> existingReplica,
            List::of);
  }

  @AfterEach
  void close() throws Exception {
    receiver.close();
    firstSource.endAll();
    secondSource.endAll();
    transfers.close();
    for (AutoCloseable each : open) {
      each.close();
    }
    level.close();
  }

  @Test
  void snapshotAsOfTheTransferStartIsReceivedAndInstalled() throws Exception {
    ReplicaChanges later = level.newChanges();
    later.put(bytes("later"), bytes("x"));
    later.delete(bytes("k0200"));
    List<String> before = pairs(level);
    network =
        reply -> {
          if (reply.getChunk().getNumber() == 3 && requestedChunks.size() == 4) {
            level.apply(TermIndex.valueOf(3, 501), later);
          }
          return reply;
        };
    assertThat(await(receiver.receive(directory, ONE, 500))).isEqualTo(AT);
    assertThat(directory.hasReceived()).isTrue();
    directory.installReceived();
    assertThat(pairs(openTarget())).isEqualTo(before);
    assertThat(requestedChunks).hasSizeGreaterThan(30).doesNotHaveDuplicates();
    assertThat(names()).containsExactly("level");
  }

  @Test
  void aChunkThatComesDamagedIsRefusedAndAskedForAgain() throws Exception {
    AtomicInteger damaged = new AtomicInteger();
    network =
        reply ->
            reply.getChunk().getNumber() % 5 == 4 && damaged.getAndIncrement() % 2 == 0
                ? flipped(reply)
                : reply;
    await(receiver.receive(directory, ONE, 500));
    directory.installReceived();
    assertThat(damaged.get()).isGreaterThan(4);
    assertThat(pairs(openTarget())).isEqualTo(pairs(level));
  }

  @Test
  void repeatedlyDamagedChunkFailsTheTransfer() {
    network = reply -> reply.getChunk().getNumber() == 9 ? flipped(reply) : reply;
    assertThatThrownBy(() -> await(receiver.receive(directory, ONE, 500)))
        .hasMessageContaining("chunk 9");
    assertThat(directory.hasReceived()).isFalse();
    assertThat(names()).isEmpty();
  }

  @Test
  void aChunkLeftOutOrChangedWithItsChecksumIsNoticedAtTheEnd() {
    network =
        reply ->
            reply.getChunk().getNumber() == 9
                ? SnapshotReply.newBuilder()
                    .setChunk(
                        reply.getChunk().toBuilder()
                            .setPairs(ByteString.EMPTY)
                            .setChecksum(SnapshotCursor.checksum(new byte[0])))
                    .build()
                : reply;
    assertThatThrownBy(() -> await(receiver.receive(directory, ONE, 500)))
        .hasMessageContaining("the checksum of all chunks");
    assertThat(directory.hasReceived()).isFalse();
  }

  @Test
  void lostReplyIsRequestedAgainAndTheTransferContinues() throws Exception {
    AtomicInteger lost = new AtomicInteger();
    network =
        reply -> {
          if (reply.getChunk().getNumber() % 10 == 7 && lost.getAndIncrement() % 2 == 0) {
            throw new IllegalStateException("lost");
          }
          return reply;
        };
    await(receiver.receive(directory, ONE, 500));
    assertThat(lost.get()).isGreaterThan(4);
    assertThat(requestedChunks.stream().filter(n -> n == 0)).hasSize(1);
    assertThat(requestedChunks.stream().filter(n -> n == 7)).hasSize(2);
    directory.installReceived();
    assertThat(pairs(openTarget())).isEqualTo(pairs(level));
  }

  @Test
  void anAbortedTransferResumesFromTheSameSourceAfterALeaderChange() throws Exception {
    stoppedAt(12);
    network = UnaryOperator.identity();
    await(receiver.receive(directory, TWO, 500));
    assertThat(requestedChunks.stream().filter(n -> n == 0)).hasSize(1);
    directory.installReceived();
    assertThat(pairs(openTarget())).isEqualTo(pairs(level));
  }

  @Test
  void transferDroppedByItsSourceRestartsFromTheNewLeader() throws Exception {
    stoppedAt(12);
    network = UnaryOperator.identity();
    firstSource.endAll();
    await(receiver.receive(directory, TWO, 500));
    assertThat(requestedChunks.stream().filter(n -> n == 0)).hasSize(2);
    directory.installReceived();
    assertThat(pairs(openTarget())).isEqualTo(pairs(level));
  }

  @Test
  void partialTransferIsDiscardedIfTheLogNowStartsAfterIt() throws Exception {
    stoppedAt(12);
    network = UnaryOperator.identity();
    level.apply(TermIndex.valueOf(4, 700), level.newChanges());
    assertThat(await(receiver.receive(directory, TWO, 600))).isEqualTo(TermIndex.valueOf(4, 700));
    assertThatThrownBy(() -> await(receiver.receive(directory, ONE, 701)))
        .hasMessageContaining("701");
  }

  @Test
  void progressIsMonotonicAndNeverExceedsTheTotal() throws Exception {
    List<PartitionStatus.Transfer> seen = new CopyOnWriteArrayList<>();
    network =
        reply -> {
          receiver.progress().ifPresent(seen::add);
          return reply;
        };
    await(receiver.receive(directory, ONE, 500));
    assertThat(seen).hasSizeGreaterThan(20).allMatch(t -> t.bytes() <= t.ofBytes());
    assertThat(seen).isSortedAccordingTo(Comparator.comparing(PartitionStatus.Transfer::bytes));
    assertThat(receiver.progress()).isEmpty();
  }

  @Test
  void snapshotIsNotFetchedUntilThereIsEnoughDiskSpace() throws Exception {
    network = reply -> ofBytes(reply, 10 << 20);
    freeBytes.set(KEPT_FREE + (20 << 20) - 1);
    assertThatThrownBy(() -> await(receiver.receive(directory, ONE, 500)))
        .hasMessageContaining("10 MiB are to come")
        .hasMessageContaining("room for 9 MiB");
    assertThat(names()).isEmpty();
    // The source got one request, and then the cancellation.
    assertThat(requestedChunks).containsExactly(0L, 2L);
    // Both transfer slots are free again.
    assertThat(transfers.tryBegin()).isTrue();
    assertThat(transfers.tryBegin()).isTrue();
    transfers.end();
    transfers.end();
    freeBytes.set(KEPT_FREE + (20 << 20));
    assertThat(await(receiver.receive(directory, ONE, 500))).isEqualTo(AT);
  }

  @Test
  void aTransferEndsWhenOthersFillTheDiskMeanwhile() {
    network =
        reply -> {
          freeBytes.set(reply.getChunk().getNumber() < 9 ? 2 * KEPT_FREE : KEPT_FREE - 1);
          return reply;
        };
    assertThatThrownBy(() -> await(receiver.receive(directory, ONE, 500)))
        .hasMessageContaining("the disk is nearly full");
    assertThat(names()).isEmpty();
    assertThat(requestedChunks).hasSize(11).endsWith(9L, 11L);
  }

  @Test
  void diskSpaceIsNotReservedTwice() {
    DiskSpaceReservations room =
        new DiskSpaceReservations(freeBytes::get, KEPT_FREE, 2, Duration.ZERO);
    freeBytes.set(KEPT_FREE + (20 << 20));
    assertThat(room.availableBytes()).isEqualTo(10 << 20);
    assertThat(room.tryReserve("one", 6 << 20)).isEmpty();
    assertThat(room.tryReserve("one", 6 << 20)).isEmpty();
    assertThat(room.tryReserve("two", 5 << 20))
        .hasValueSatisfying(why -> assertThat(why).contains("beside 6 MiB on their way"));
    room.updateRemaining("one", 5 << 20);
    assertThat(room.tryReserve("two", 5 << 20)).isEmpty();
    room.release("one");
    assertThat(room.tryReserve("two", 10 << 20)).isEmpty();
    assertThat(room.isLowOnSpace()).isFalse();
  }

  @Test
  void concurrentOutgoingTransfersAreLimited() throws Exception {
    assertThat(transfers.tryBegin()).isTrue();
    assertThat(transfers.tryBegin()).isTrue();
    CompletableFuture<TermIndex> waiting = receiver.receive(directory, ONE, 500);
    Awaitility.await().until(() -> requestedChunks.size() >= 2);
    assertThat(waiting).isNotDone();
    transfers.end();
    await(waiting);
    // The slot is freed at the last chunk, not when the transfer expires.
    assertThat(transfers.tryBegin()).isTrue();
  }

  @Test
  void aCrashAtAnyRenameLeavesTheOldOrTheNewReplica() throws Exception {
    Path old = directory.level();
    try (LevelDbStore before = LevelDbStore.open(old, openOptions)) {
      before.apply(TermIndex.valueOf(1, 5), before.newChanges());
    }
    // During the transfer.
    stoppedAt(12);
    receiver.close();
    Files.createDirectories(directory.incoming());
    Files.createFile(directory.incoming().resolve("half"));
    directory.recover();
    assertThat(names()).containsExactly("level");
    assertThat(applied()).isEqualTo(TermIndex.valueOf(1, 5));
    // After the transfer has completed.
    receiver =
        new SnapshotReceiver(
            "three",
            RaftGroupId.randomId(),
            transfers,
            openOptions,
            () -> existingReplica,
            List::of);
    network = UnaryOperator.identity();
    await(receiver.receive(directory, TWO, 500));
    // Between the two renames.
    Files.move(directory.level(), root.resolve("target/level.old"));
    directory.recover();
    assertThat(names()).containsExactly("level");
    assertThat(applied()).isEqualTo(AT);
    // Before the old one is deleted.
    Files.createDirectories(root.resolve("target/level.old/deep"));
    directory.recover();
    assertThat(names()).containsExactly("level");
  }

  @Test
  void bandwidthLimiterPacesBytesAndAccumulatesNoBurstCredit() {
    AtomicLong now = new AtomicLong();
    BandwidthLimiter throttle = new BandwidthLimiter(1_000, now::get);
    assertThat(throttle.delayNanos(500)).isZero();
    assertThat(throttle.delayNanos(250)).isEqualTo(TimeUnit.MILLISECONDS.toNanos(500));
    assertThat(throttle.delayNanos(1)).isEqualTo(TimeUnit.MILLISECONDS.toNanos(750));
    now.set(TimeUnit.SECONDS.toNanos(60));
    assertThat(throttle.delayNanos(2_000)).isZero();
    assertThat(throttle.delayNanos(1)).isEqualTo(TimeUnit.SECONDS.toNanos(2));
  }

  /** Fetches up to the given chunk, then aborts. */
  private void stoppedAt(long number) throws Exception {
    CountDownLatch reached = new CountDownLatch(1);
    CountDownLatch goOn = new CountDownLatch(1);
    network =
        reply -> {
          if (reply.getChunk().getNumber() == number) {
            reached.countDown();
            try {
              assertThat(goOn.await(60, TimeUnit.SECONDS)).isTrue();
            } catch (InterruptedException e) {
              throw new IllegalStateException(e);
            }
          }
          return reply;
        };
    CompletableFuture<TermIndex> first = receiver.receive(directory, ONE, 500);
    assertThat(reached.await(60, TimeUnit.SECONDS)).isTrue();
    receiver.interrupt("the leader has changed");
    goOn.countDown();
    assertThat(first).isCompletedExceptionally();
  }

  private static SnapshotReply ofBytes(SnapshotReply reply, long bytes) {
    return SnapshotReply.newBuilder()
        .setChunk(reply.getChunk().toBuilder().setBytesInAll(bytes))
        .build();
  }

  private static SnapshotReply flipped(SnapshotReply reply) {
    byte[] pairs = reply.getChunk().getPairs().toByteArray();
    pairs[pairs.length / 2] ^= 1;
    return SnapshotReply.newBuilder()
        .setChunk(reply.getChunk().toBuilder().setPairs(ByteString.copyFrom(pairs)))
        .build();
  }

  /** As in a directory of an earlier release, so that the snapshot has all bytes. */
  private ReplicaStore withoutVolumes(String name) throws IOException {
    return ReplicaStore.open(
        root.resolve(name),
        root.resolve(name + "-volumes"),
        new ReplicaStore.Options(openOptions, 1 << 20, () -> false, Clock.systemUTC()),
        ChunkSource.NONE,
        how -> {});
  }

  private LevelDbStore openTarget() throws IOException {
    LevelDbStore target = LevelDbStore.open(directory.level(), openOptions);
    open.add(target);
    return target;
  }

  private TermIndex applied() throws IOException {
    try (LevelDbStore target = LevelDbStore.open(directory.level(), openOptions)) {
      return target.applied().orElseThrow();
    }
  }

  private List<String> names() {
    String[] names = directory.root().toFile().list();
    Arrays.sort(names);
    return List.of(names);
  }

  private static List<String> pairs(ReplicaReader store) {
    List<String> pairs = new ArrayList<>();
    try (KeyValueScan scan = store.scan(ALL)) {
      scan.forEachRemaining(
          p -> pairs.add(Arrays.toString(p.key()) + "=" + Arrays.toString(p.value())));
    }
    return pairs;
  }

  private static TermIndex await(CompletableFuture<TermIndex> received) throws Exception {
    return received.get(Duration.ofMinutes(1).toSeconds(), TimeUnit.SECONDS);
  }

  private final class TestConnection implements SnapshotTransferManager.Connection {
    private final RaftPeer peer;

    TestConnection(RaftPeer peer) {
      this.peer = peer;
    }

    @Override
    public SnapshotReply ask(SnapshotRequest request) throws IOException {
      requestedChunks.add(request.getNumber());
      try {
        byte[] reply =
            (peer.equals(ONE) ? firstSource : secondSource)
                .answer(request.toByteString().asReadOnlyByteBuffer())
                .get(60, TimeUnit.SECONDS);
        return network.apply(SnapshotReply.parseFrom(reply));
      } catch (Exception e) {
        throw new IOException(e);
      }
    }

    @Override
    public void close() {}
  }
}
