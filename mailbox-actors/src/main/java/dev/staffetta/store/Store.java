package dev.staffetta.store;

import dev.staffetta.config.StoreSettings;
import dev.staffetta.model.Refusal;
import dev.staffetta.store.api.DiskState;
import dev.staffetta.store.api.PartitionStatus;
import dev.staffetta.store.api.RecentRead;
import dev.staffetta.store.api.StoreException;
import dev.staffetta.store.api.StoreListener;
import dev.staffetta.store.api.StorePeer;
import dev.staffetta.store.api.StoreTraffic;
import dev.staffetta.store.clock.ClockGuard;
import dev.staffetta.store.disk.DiskLatencyProbe;
import dev.staffetta.store.disk.DiskSpaceMonitor;
import dev.staffetta.store.identity.ClusterLineage;
import dev.staffetta.store.identity.SingleNodeRecovery;
import dev.staffetta.store.identity.StoreIdentity;
import dev.staffetta.store.keys.KeyRange;
import dev.staffetta.store.keys.KeyValueScan;
import dev.staffetta.store.keys.PartitionLayout;
import dev.staffetta.store.keys.ReplicaReader;
import dev.staffetta.store.keys.RequirementNotMetException;
import dev.staffetta.store.keys.WriteBatch;
import dev.staffetta.store.leader.LastContactTracker;
import dev.staffetta.store.replica.Partition;
import dev.staffetta.store.replica.PartitionTable;
import dev.staffetta.store.replica.ReplicaManager;
import dev.staffetta.store.volume.ReplicaView;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One node's view of the partitioned, ordered, replicated key-value store.
 *
 * <p>A write goes to one partition, is atomic, and is on the disks of a quorum of its replicas when
 * its stage completes; only the partition's leader accepts it. Reads use this node's own replica,
 * which may lag; {@link #barrier} ensures that it does not. All stages complete on the store's
 * threads, so dependent actions must not block.
 */
public final class Store implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(Store.class);

  private static final Duration LIVENESS_CHECK_INTERVAL = Duration.ofSeconds(1);
  private static final Duration LOG_RELEASE_INTERVAL = Duration.ofSeconds(2);
  private static final Duration ADAPTIVE_RATE_INTERVAL = Duration.ofMillis(250);
  private static final Duration DISK_USAGE_INTERVAL = Duration.ofSeconds(10);
  private static final Duration CLOCK_INTERVAL = Duration.ofSeconds(5);

  private final Path directory;
  private final StoreIdentity identity;
  private final AtomicBoolean usesVolumes;
  private final long recoveryEpoch;
  private final StoreListener listener;
  private final PartitionTable table;
  private final List<Partition> partitions;
  private final PartitionRouter router;
  private final ReplicaManager replicas;
  private final ScheduledExecutorService timer;
  private final Executor readers;
  private final DiskSpaceMonitor disk;
  private final LastContactTracker lastHeard;
  private final ClockGuard clock;
  private final DiskLatencyProbe diskProbe;
  private volatile boolean isDiskSlow;
  private volatile boolean acceptsCompressedChunks;

  /** Why it takes no more writes; empty: it does. */
  private final AtomicReference<String> failure = new AtomicReference<>("");

  private Store(
      StoreBuilder setup,
      StoreIdentity identity,
      AtomicBoolean usesVolumes,
      ClockGuard clock,
      ReplicaManager replicas) {
    this.clock = clock;
    this.directory = setup.directory();
    this.usesVolumes = usesVolumes;
    this.identity = identity;
    this.recoveryEpoch = ClusterLineage.of(identity.cluster()).epoch();
    this.listener = setup.listener();
    this.table = replicas.table();
    this.partitions = table.all();
    this.router = new PartitionRouter(table);
    this.replicas = replicas;
    this.timer = replicas.timer();
    this.readers = setup.readers();
    this.disk = new DiskSpaceMonitor(setup.settings().disk(), setup.freeBytes(), this::onDisk);
    this.lastHeard = LastContactTracker.in(setup.directory());
    guarded("disk space", disk::check).run();
    table.onSplit(parent -> partitions.forEach(p -> p.setHasRoom(disk.state() == DiskState.ROOMY)));
    repeat(setup.settings().disk().checkInterval(), guarded("disk space", disk::check));
    repeat(
        LIVENESS_CHECK_INTERVAL, guarded("partitions", () -> replicas.checkLiveness(this::fail)));
    repeat(LOG_RELEASE_INTERVAL, guarded("logs", replicas::releaseLogs));
    repeat(
        ADAPTIVE_RATE_INTERVAL,
        guarded("write latency", () -> replicas.backgroundRate().sample(traffic())));
    Runnable measure = guarded("sizes", replicas::measureDiskUsage);
    Runnable listen =
        guarded("other nodes", () -> lastHeard.update(replicas.routes(), Instant.now()));
    readers.execute(measure);
    repeat(DISK_USAGE_INTERVAL, () -> readers.execute(measure));
    repeat(DISK_USAGE_INTERVAL, () -> readers.execute(listen));
    repeat(CLOCK_INTERVAL, () -> readers.execute(guarded("the clock", clock::update)));
    this.diskProbe = DiskLatencyProbe.start(directory);
  }

  private void repeat(Duration pause, Runnable check) {
    long millis = pause.toMillis();
    var unused = timer.scheduleWithFixedDelay(check, millis, millis, TimeUnit.MILLISECONDS);
  }

  /**
   * Starts to open the store of a directory.
   *
   * @param readers where blocking reads run
   */
  public static StoreBuilder at(Path directory, StoreSettings settings, Executor readers) {
    return new StoreBuilder(directory, settings, readers);
  }

  static Store open(StoreBuilder setup) {
    Path directory = setup.directory();
    StoreSettings settings = setup.settings();
    try {
      Files.createDirectories(directory);
      long free = setup.freeBytes().getAsLong();
      if (free < settings.disk().stopBelowBytes()) {
        throw new StoreException(
            directory
                + " has only "
                + DiskSpaceMonitor.mebibytes(free)
                + " free, less than store.disk.stop-below-bytes ("
                + DiskSpaceMonitor.mebibytes(settings.disk().stopBelowBytes())
                + ")");
      }
      SingleNodeRecovery.finish(directory);
      StoreIdentity identity =
          StoreIdentity.of(directory, setup.cluster(), setup.node(), settings.partitions());
      AtomicBoolean usesVolumes = new AtomicBoolean(identity.usesVolumes());
      ClockGuard clock = ClockGuard.open(directory, setup.wallClock(), System::nanoTime);
      ReplicaManager replicas =
          ReplicaManager.open(setup.replicas(clock.earliest()), identity, usesVolumes::get);
      try {
        return new Store(setup, identity, usesVolumes, clock, replicas);
      } catch (RuntimeException | Error e) {
        replicas.close();
        throw e;
      }
    } catch (IOException e) {
      throw new StoreException("cannot open the store in " + directory + ": " + e.getMessage(), e);
    }
  }

  /** The clock by which stored data expires. */
  public ClockGuard clock() {
    return clock;
  }

  /** The name of the cluster that the data belongs to. */
  public String cluster() {
    return identity.cluster();
  }

  /** See {@link ClusterLineage#epoch}; the same on all nodes, and for as long as it is open. */
  public long recoveryEpoch() {
    return recoveryEpoch;
  }

  /**
   * Names the directory with the data: the same for as long as it is there, another one after a new
   * beginning. Empty: an earlier version made it.
   */
  public String directoryId() {
    return identity.directory();
  }

  /** Whether message bodies go to volumes; in a directory of an earlier release, not at first. */
  public boolean usesVolumes() {
    return usesVolumes.get();
  }

  /**
   * Has message bodies go to volumes from now on, and moves the existing ones there in the
   * background. Earlier releases cannot open the directory afterwards. Blocks.
   */
  public synchronized void enableVolumes() throws IOException {
    if (!usesVolumes.get()) {
      identity.markUsesVolumes(directory);
      usesVolumes.set(true);
    }
  }

  /** Whether batches may have compressed chunks, which the previous release cannot read. */
  public boolean acceptsCompressedChunks() {
    return acceptsCompressedChunks;
  }

  /** To be true only while no node that has a replica, or may get one, runs an earlier release. */
  public void setAcceptsCompressedChunks(boolean accepts) {
    acceptsCompressedChunks = accepts;
  }

  /** The nodes that this one has replicas with or was told of, whether they are up or not. */
  public List<String> knownNodes() {
    return replicas.routes().nodes().stream().map(peer -> peer.getId().toString()).toList();
  }

  /**
   * Has every replica of a partition verify its data, from any node.
   *
   * @return the round; a replica has finished when {@link PartitionStatus.Verification#round} is at
   *     least that
   */
  public CompletionStage<Long> requestVerification(int partition) {
    return partitions.get(partition).requestVerification();
  }

  /** The bytes that this node has fetched for replicas that could not catch up from the log. */
  public long transferredBytes() {
    return replicas.transferredBytes();
  }

  /** Where this node's peers reach it; port 0: nowhere, it can have none. */
  public StorePeer peerAddress() {
    return replicas.self();
  }

  /** How many partitions there are, as far as this node knows. The number grows with each split. */
  public int partitions() {
    return table.layout().count();
  }

  /** How many the cluster was created with. */
  public int initialPartitions() {
    return table.layout().initial();
  }

  public PartitionLayout layout() {
    return table.layout();
  }

  /**
   * The partition of an account's key, an address or a domain. A split changes it, so ask at each
   * use. A request with an outdated answer follows its keys or fails temporarily, if the keys name
   * their owner ({@link dev.staffetta.store.keys.KeyFamily}); otherwise see {@link #retryOnSplit}.
   */
  public int partitionOf(String name) {
    return table.layout().partitionOf(name);
  }

  /**
   * Runs an operation, and again if this node has learned of a split meanwhile. For what reads or
   * writes contents, or reads several partitions; it must be safe to repeat.
   */
  public <T> CompletionStage<T> retryOnSplit(Supplier<CompletionStage<T>> operation) {
    return router.retryOnSplit(operation);
  }

  /** Learns from another node that there are at least so many partitions. */
  public void learnPartitions(int count) {
    table.growTo(count);
  }

  /**
   * Has a listener told the number of each partition that is found to have split; must be quick.
   */
  public void onSplit(IntConsumer listener) {
    table.onSplit(listener);
  }

  /**
   * Splits the partition that is next, on the node that leads it. All nodes must run this release.
   * Nothing happens if there are that many partitions already.
   *
   * @param count one more than there are
   * @param directories the {@link #directoryId} of each node that has a replica, by its name
   * @return fails with {@link Refusal.Code#UNAVAILABLE}; the split may still happen
   */
  public CompletionStage<Void> split(int count, Map<String, String> directories) {
    return replicas.split(count, directories);
  }

  /**
   * Deletes some of the keys that a split gave to another partition, on the leader. Blocks to read.
   *
   * @param due from when the contents that they referred to may be swept
   * @return the write, as by {@link #write}; empty if none are left
   */
  public Optional<CompletionStage<Void>> cleanUpSome(int partition, Instant due) {
    return partitions.get(partition).nextCleanupStep(due).map(partitions.get(partition)::write);
  }

  /** Whether this node leads a partition, as far as it knows. */
  public boolean leads(int partition) {
    return partition < partitions.size() && partitions.get(partition).leads();
  }

  /**
   * Whether the store of another node has said anything to this one within this time. Those that
   * have a partition in common say something several times a second, on threads of their own.
   */
  public boolean hasHeardFrom(String node, Duration within) {
    return replicas.routes().hasHeardFrom(node, within);
  }

  /** When each of the other nodes was last heard of, as far as it is known, by its name. */
  public Map<String, Instant> lastHeard() {
    return lastHeard.times();
  }

  /** How each partition's replica here stands. */
  public List<PartitionStatus> status() {
    return partitions.stream().map(Partition::status).toList();
  }

  /** What it has done. */
  public StoreTraffic traffic() {
    return StoreTraffic.sum(partitions.stream().map(Partition::traffic).toList());
  }

  /** Whether this node has a replica of a partition, and it runs. */
  public boolean hasReplica(int partition) {
    return partition < partitions.size() && partitions.get(partition).hasRunningReplica();
  }

  /**
   * Gives this node an empty replica of a partition, which waits until the partition's leader is
   * told of it with {@link #setPeers}. Nothing happens if there is one.
   *
   * @return fails with {@link StoreException} when what is on the disk must be removed first
   */
  public CompletionStage<Void> addReplica(int partition) {
    return replicas.add(partition);
  }

  /** As the next, for a node that knows itself that it is no peer any more. */
  public CompletionStage<Void> removeReplica(int partition) {
    return removeReplica(partition, false);
  }

  /**
   * Takes this node's replica of a partition away, with its files. Nothing happens if there is
   * none.
   *
   * @param isOut whether the caller knows from the leader that this node is no peer any more; the
   *     replica itself may not have heard of it
   * @return fails with {@link StoreException} when the node is a peer as far as it knows, and the
   *     caller does not know better
   */
  public CompletionStage<Void> removeReplica(int partition, boolean isOut) {
    return replicas.remove(partition, isOut);
  }

  /**
   * Makes these nodes the ones that have replicas; on the node that leads the partition. Newcomers
   * need an empty replica ({@link #addReplica}); it completes when they have caught up. Nothing
   * happens if it is so already.
   *
   * @param peers all of them, this node among them; not so many new ones that they are a majority,
   *     except that one may become two
   * @return fails with {@link StoreException} when that cannot be done, with {@link
   *     Refusal.Code#UNAVAILABLE} when another node leads, or when it did not get through in time:
   *     it may still be going on
   */
  public CompletionStage<Void> setPeers(int partition, List<StorePeer> peers) {
    return replicas.setPeers(partition, peers);
  }

  /**
   * Has another node lead a partition; on the node that leads it. Completes when it does.
   *
   * @return fails with {@link StoreException} when the node has no replica, with {@link
   *     Refusal.Code#UNAVAILABLE} when another node leads, or when it did not get through in time
   */
  public CompletionStage<Void> transferLeadership(int partition, String node) {
    return replicas.transferLeadership(partition, node);
  }

  /**
   * What is to be waited for before a partition's leadership leaves this node by a transfer; takes
   * some seconds at most, and never fails.
   */
  public void beforeTransfer(IntFunction<CompletionStage<Void>> preparation) {
    replicas.beforeTransfer(preparation);
  }

  /**
   * Tells of the nodes that there are and where they are now: whom to ask for a partition that has
   * no replica here. To be told before this node gets its first replica, and whenever there are
   * others.
   */
  public void updateNodeAddresses(List<StorePeer> nodes) {
    replicas.routes().updateNodeAddresses(nodes);
  }

  /**
   * Writes a batch at the node that leads the partition, whichever it is; otherwise as {@link
   * #write}. For what may be written from anywhere: contents, never an entity's events, except the
   * first of one that has none.
   */
  public CompletionStage<Void> writeAtLeader(int partition, WriteBatch batch) {
    return tooLarge(batch).orElseGet(() -> router.writeAtLeader(partition, batch));
  }

  /**
   * Reads keys at the node that leads the partition: all that was acknowledged before the call is
   * seen.
   *
   * @return the values in the order of the keys; fails with {@link Refusal.Code#UNAVAILABLE}
   */
  public CompletionStage<List<Optional<byte[]>>> getAtLeader(int partition, List<byte[]> keys) {
    return router.get(partition, keys);
  }

  /**
   * Finds the first key that begins with each prefix, at the leader like {@link #getAtLeader}.
   *
   * @return the keys in the order of the prefixes; an empty list if the leader runs a release that
   *     does not know this query
   */
  public CompletionStage<List<Optional<byte[]>>> firstKeysAtLeader(
      int partition, List<byte[]> prefixes) {
    return router.firstKeys(partition, prefixes);
  }

  /**
   * Reads the first pairs of a range, at the leader like {@link #getAtLeader}. A leader that runs
   * the previous release answers none, so use it only once all nodes are upgraded.
   *
   * @return fewer than {@code limit} only at the end of the range; fails if they exceed {@link
   *     WriteBatch#MAX_BYTES}
   */
  public CompletionStage<List<KeyValueScan.Pair>> scanAtLeader(
      int partition, KeyRange range, int limit) {
    return router.scan(partition, range, limit);
  }

  /** How many barriers and reads at a leader this node has requested; each needs a quorum. */
  public long quorumReads() {
    return partitions.stream().mapToLong(Partition::quorumReads).sum();
  }

  /** There is room on the disk for so many bytes of partitions that are to come. */
  public long availableBytes() {
    return replicas.availableBytes();
  }

  /** See {@link DiskLatencyProbe#latency}. */
  public Duration diskLatency() {
    return diskProbe.latency();
  }

  /** Whether the disk is so much slower than other nodes' that this node should lead nothing. */
  public boolean isDiskSlow() {
    return isDiskSlow;
  }

  public void setDiskSlow(boolean isSlow) {
    isDiskSlow = isSlow;
  }

  /** How much room there is. */
  public DiskState diskState() {
    return disk.state();
  }

  /**
   * Writes a batch. Batches of one partition are applied in the order of the calls; only one that
   * is larger than a log entry, which is some 1 MB, or one that meets a split may be overtaken by
   * those that come after it.
   *
   * @param batch at most {@link WriteBatch#MAX_BYTES}
   * @return completes when it is durable; fails with {@link RequirementNotMetException} when it was
   *     not applied because a requirement does not hold, with {@link Refusal.Code#UNAVAILABLE} when
   *     it may or may not have been applied
   */
  public CompletionStage<Void> write(int partition, WriteBatch batch) {
    if (disk.state() != DiskState.ROOMY && !batch.freesSpace()) {
      return CompletableFuture.failedFuture(
          new Refusal(Refusal.Code.UNAVAILABLE, "the disk is nearly full"));
    }
    return tooLarge(batch).orElseGet(() -> router.write(partition, batch));
  }

  private static Optional<CompletionStage<Void>> tooLarge(WriteBatch batch) {
    return batch.sizeInBytes() <= WriteBatch.MAX_BYTES
        ? Optional.empty()
        : Optional.of(
            CompletableFuture.failedFuture(
                new IllegalArgumentException(
                    "a batch of "
                        + batch.sizeInBytes()
                        + " bytes, at most "
                        + WriteBatch.MAX_BYTES)));
  }

  /**
   * Completes when all that was acknowledged by any node before the call can be read here, which
   * may take a word with the leader; fails with {@link Refusal.Code#UNAVAILABLE}.
   */
  public CompletionStage<Void> barrier(int partition) {
    return partitions.get(partition).barrier();
  }

  /**
   * A {@link #barrier} that a leader needs only once in its term, after which it applies each write
   * before acknowledging it. A deposed leader that does not know it yet passes too, so use it only
   * for reads that a later write fences or a later barrier confirms.
   */
  public CompletionStage<Void> barrierOncePerTerm(int partition) {
    return partitions.get(partition).barrierOncePerTerm();
  }

  /**
   * Reads this node's replica if it is known to lag by less than {@link RecentRead#MAX_AGE}. All
   * such reads of a partition share about one barrier a second, and none waits for it.
   *
   * @return never fails; empty if there is no such replica or the read failed, so that the leader
   *     must be asked
   */
  public <T> CompletionStage<Optional<RecentRead<T>>> readRecent(
      int partition, Function<ReplicaReader, T> reading) {
    OptionalLong asOf = partitions.get(partition).recentBarrier();
    if (asOf.isEmpty()) {
      return CompletableFuture.completedStage(Optional.empty());
    }
    return read(partition, reading)
        .thenApply(value -> Optional.of(new RecentRead<>(value, asOf.getAsLong())))
        .exceptionally(
            unreadable -> {
              log.debug("Cannot read the replica of partition {}", partition, unreadable);
              return Optional.empty();
            });
  }

  /** Reads that block the caller; for threads that may be blocked. */
  public ReplicaReader reader(int partition) {
    return partitions.get(partition);
  }

  /** This node's replica as it is now, for several scans. It cannot close until the view does. */
  public ReplicaView view(int partition) {
    return partitions.get(partition).view();
  }

  /** Runs {@code reading} where it may block. */
  public <T> CompletionStage<T> read(int partition, Function<ReplicaReader, T> reading) {
    try {
      return CompletableFuture.supplyAsync(() -> reading.apply(partitions.get(partition)), readers);
    } catch (RejectedExecutionException e) {
      return CompletableFuture.failedFuture(
          new Refusal(Refusal.Code.UNAVAILABLE, "the node is stopping"));
    }
  }

  /** Syncs LevelDB and closes. Writes that wait are refused. May be called twice. */
  @Override
  public void close() {
    timer.shutdownNow();
    diskProbe.close();
    partitions.forEach(p -> p.refuseWrites("the node is stopping"));
    replicas.close();
  }

  Partition partition(int number) {
    return partitions.get(number);
  }

  private void onDisk(DiskState state) {
    listener.onDiskState(state);
    partitions.forEach(p -> p.setHasRoom(state == DiskState.ROOMY));
    switch (state) {
      case ROOMY -> {}
      case NEARLY_FULL -> replicas.freeDiskSpace();
      case FULL -> fail("the disk is full");
    }
  }

  private void fail(String reason) {
    if (failure.compareAndSet("", reason)) {
      log.error("Fatal store error: {}", reason);
    }
    partitions.forEach(p -> p.refuseWrites(reason));
    listener.failed(reason);
  }

  private static Runnable guarded(String what, Runnable check) {
    return () -> {
      try {
        check.run();
      } catch (RuntimeException e) {
        log.error("Cannot check {}", what, e);
      }
    };
  }
}
