package dev.staffetta.store.snapshot;

import com.google.protobuf.UnsafeByteOperations;
import dev.staffetta.config.StoreSettings;
import dev.staffetta.store.proto.SnapshotReply;
import dev.staffetta.store.proto.SnapshotRequest;
import dev.staffetta.store.throttle.AdaptiveRateLimiter;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;

/**
 * What all snapshot transfers on a node share: their threads, the concurrency and bandwidth limits,
 * and the connections to other nodes.
 */
public final class SnapshotTransferManager implements AutoCloseable {
  /** Asks one replica of a partition for chunks. Of one thread. */
  interface Connection extends AutoCloseable {
    /** Waits for the answer, at most {@link BlockingRaftClient#ANSWER_TIMEOUT_SECONDS}. */
    SnapshotReply ask(SnapshotRequest request) throws IOException;

    @Override
    void close();
  }

  /** How connections are made. */
  interface Network {
    Connection connect(RaftGroupId group, RaftPeer peer);
  }

  /** Of pairs in a chunk. */
  static final int CHUNK_BYTES = 900 << 10;

  /** However slow it must go: an answer that waits for its turn comes soon enough. */
  private static final int MIN_CHUNKS_PER_SECOND = 4;

  /** How long a transfer is kept open for a receiver that does not ask. */
  private static final Duration CURSOR_TIMEOUT = Duration.ofSeconds(60);

  private static final int SENDING_THREADS = 2;
  private static final long IDLE_THREAD_SECONDS = 30;

  private final int chunkBytes;
  private final Network network;
  private final DiskSpaceReservations room;
  private final Semaphore sendingSlots;
  private final ExecutorService sending;
  private final ExecutorService receiving;
  private final ScheduledThreadPoolExecutor timer;
  private final LongAdder receivedBytes = new LongAdder();
  private final BandwidthLimiter sendingThrottle;
  private final BandwidthLimiter receivingThrottle;
  private final AdaptiveRateLimiter backgroundRate = new AdaptiveRateLimiter(System::nanoTime);

  /** With gaps between nodes that tests make. */
  SnapshotTransferManager(
      StoreSettings.Transfers settings,
      int chunkBytes,
      Network network,
      DiskSpaceReservations room) {
    this.chunkBytes = chunkBytes;
    this.network = network;
    this.room = room;
    this.sendingSlots = new Semaphore(settings.atOnce());
    this.sending = pool("store-snapshot-sender", SENDING_THREADS);
    this.receiving = pool("store-snapshot-receiver", settings.atOnce());
    this.timer = new ScheduledThreadPoolExecutor(1, daemon("store-snapshot-timer"));
    this.timer.setRemoveOnCancelPolicy(true);
    this.sendingThrottle = new BandwidthLimiter(settings.bytesPerSecond(), System::nanoTime);
    this.receivingThrottle = new BandwidthLimiter(settings.bytesPerSecond(), System::nanoTime);
  }

  /** Those of a node. */
  public static SnapshotTransferManager of(
      StoreSettings.Transfers settings, BlockingRaftClient clients, DiskSpaceReservations room) {
    return new SnapshotTransferManager(
        settings,
        (int) Math.min(CHUNK_BYTES, settings.bytesPerSecond() / MIN_CHUNKS_PER_SECOND),
        (group, peer) -> new StaleReadConnection(clients, group, peer),
        room);
  }

  Connection connect(RaftGroupId group, RaftPeer peer) {
    return network.connect(group, peer);
  }

  /** On this node, for what comes. */
  public DiskSpaceReservations room() {
    return room;
  }

  /** Below the configured maximum, transfers go as fast as this allows. */
  public AdaptiveRateLimiter backgroundRate() {
    return backgroundRate;
  }

  /** The bytes that transfers to this node have brought. */
  public long receivedBytes() {
    return receivedBytes.sum();
  }

  int chunkBytes() {
    return chunkBytes;
  }

  Duration cursorTimeout() {
    return CURSOR_TIMEOUT;
  }

  /** Whether another may be sent; if so, {@link #end} must follow. */
  boolean tryBegin() {
    return sendingSlots.tryAcquire();
  }

  void end() {
    sendingSlots.release();
  }

  <T> CompletableFuture<T> send(Supplier<T> reading) {
    return CompletableFuture.supplyAsync(reading, sending);
  }

  /** Completes when this many bytes may be sent. */
  <T> CompletableFuture<T> throttleSend(T answer, int bytes) {
    long delay = Math.max(sendingThrottle.delayNanos(bytes), backgroundRate.delayNanos(bytes));
    if (delay <= 0) {
      return CompletableFuture.completedFuture(answer);
    }
    CompletableFuture<T> later = new CompletableFuture<>();
    var unused = timer.schedule(() -> later.complete(answer), delay, TimeUnit.NANOSECONDS);
    return later;
  }

  /** Runs something small later, unless the node stops before. */
  void after(Duration delay, Runnable what) {
    var unused = timer.schedule(() -> sending.execute(what), delay.toNanos(), TimeUnit.NANOSECONDS);
  }

  /** Runs a transfer to here, which may block, as soon as there is a thread for it. */
  void receive(Runnable transfer) {
    receiving.execute(transfer);
  }

  /** Waits until this many more bytes may be received. */
  void throttleReceive(long bytes) throws InterruptedException {
    receivedBytes.add(bytes);
    TimeUnit.NANOSECONDS.sleep(
        Math.max(receivingThrottle.delayNanos(bytes), backgroundRate.delayNanos(bytes)));
  }

  @Override
  public void close() {
    timer.shutdownNow();
    receiving.shutdownNow();
    sending.shutdown();
  }

  private static ExecutorService pool(String name, int threads) {
    ThreadPoolExecutor pool =
        new ThreadPoolExecutor(
            threads,
            threads,
            IDLE_THREAD_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            daemon(name));
    pool.allowCoreThreadTimeOut(true);
    return pool;
  }

  private static ThreadFactory daemon(String name) {
    return task -> {
      Thread thread = new Thread(task, name);
      thread.setDaemon(true);
      return thread;
    };
  }

  /** Asks by a stale read, which each replica answers by itself. */
  private record StaleReadConnection(BlockingRaftClient clients, RaftGroupId group, RaftPeer peer)
      implements Connection {
    @Override
    public SnapshotReply ask(SnapshotRequest request) throws IOException {
      Message message =
          Message.valueOf(
              org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations.unsafeWrap(
                  request.toByteArray()));
      return SnapshotReply.parseFrom(
          UnsafeByteOperations.unsafeWrap(
              clients.staleRead(group, peer, message).getContent().asReadOnlyByteBuffer()));
    }

    /** Nothing is held. */
    @Override
    public void close() {}
  }
}
