package dev.staffetta.store;

import dev.staffetta.config.StoreSettings;
import dev.staffetta.model.Refusal;
import dev.staffetta.store.api.DiskState;
import dev.staffetta.store.api.PartitionStatus;
import dev.staffetta.store.api.RecentRead;
import dev.staffetta.store.api.StorePeer;
import dev.staffetta.store.api.StoreTraffic;
import dev.staffetta.store.clock.ClockGuard;
import dev.staffetta.store.identity.ClusterLineage;
import dev.staffetta.store.identity.StoreIdentity;
import dev.staffetta.store.jobs.LocalPartitions;
import dev.staffetta.store.keys.KeyRange;
import dev.staffetta.store.keys.KeyValueScan;
import dev.staffetta.store.keys.PartitionLayout;
import dev.staffetta.store.keys.ReplicaReader;
import dev.staffetta.store.keys.RequirementNotMetException;
import dev.staffetta.store.keys.WriteBatch;
import dev.staffetta.store.replica.Partition;
import dev.staffetta.store.replica.PartitionInspector;
import dev.staffetta.store.replica.PartitionTable;
import dev.staffetta.store.replica.ReplicaManager;
import dev.staffetta.store.volume.ReplicaView;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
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
public final class Store implements LocalPartitions, AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(Store.class);

  private final Path directory;
  private final StoreIdentity identity;
  private final AtomicBoolean usesVolumes;
  private final long recoveryEpoch;
  private final ClockGuard clock;
  private final ReplicaManager replicas;
  private final PartitionTable table;
  private final List<Partition> partitions;
  private final PartitionRouter router;
  private final Executor readers;
  private final StoreMonitor monitor;
  private volatile boolean acceptsCompressedChunks;

  Store(
      ReplicaManager.Setup setup,
      StoreIdentity identity,
      AtomicBoolean usesVolumes,
      ClockGuard clock,
      ReplicaManager replicas) {
    this.directory = setup.directory();
    this.identity = identity;
    this.usesVolumes = usesVolumes;
    this.recoveryEpoch = ClusterLineage.of(identity.cluster()).epoch();
    this.clock = clock;
    this.replicas = replicas;
    this.table = replicas.table();
    this.partitions = table.all();
    this.router = new PartitionRouter(table);
    this.readers = setup.readers();
    this.monitor = new StoreMonitor(setup, replicas, clock);
  }

  /**
   * Starts to open the store of a directory.
   *
   * @param readers where blocking reads run
   */
  public static StoreBuilder at(Path directory, StoreSettings settings, Executor readers) {
    return new StoreBuilder(directory, settings, readers);
  }

  /** Adds, removes, splits and verifies replicas, and transfers leadership. */
  public ReplicaManager replicas() {
    return replicas;
  }

  /** The health of the disk and of the contact with other nodes. */
  public StoreMonitor monitor() {
    return monitor;
  }

  public void beforeTransfer(IntFunction<CompletionStage<Void>> preparation) {
    replicas.beforeTransfer(preparation);
  }

  public CompletionStage<Long> requestVerification(int partition) {
    return replicas.requestVerification(partition);
  }

  public Optional<CompletionStage<Void>> cleanUpSome(int partition, Instant due) {
    return replicas.cleanUpSome(partition, due);
  }

  public Map<String, Instant> lastHeard() {
    return monitor.lastHeard();
  }

  public boolean isDiskSlow() {
    return monitor.isDiskSlow();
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
   * Identifies the data directory, and changes when that is created anew. Empty if an earlier
   * release created it.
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

  /** Where this node's peers reach it. With port 0 it can have no peers. */
  public StorePeer peerAddress() {
    return replicas.self();
  }

  /** How many partitions there are, as far as this node knows. The number grows with each split. */
  @Override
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

  /** Calls a listener with the number of each partition that has split. It must not block. */
  public void onSplit(IntConsumer listener) {
    table.onSplit(listener);
  }

  /** Whether this node leads a partition, as far as it knows. */
  @Override
  public boolean leads(int partition) {
    return partition < partitions.size() && partitions.get(partition).leads();
  }

  /** The status of each partition on this node. */
  public List<PartitionStatus> status() {
    return partitions.stream().map(PartitionInspector::status).toList();
  }

  /** Totals of this node's writes and applied bytes. */
  public StoreTraffic traffic() {
    return monitor.traffic();
  }

  /** Whether this node has a replica of a partition, and it runs. */
  public boolean hasReplica(int partition) {
    return partition < partitions.size() && partitions.get(partition).hasRunningReplica();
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
    return partitions.stream().mapToLong(partition -> partition.client().quorumReads()).sum();
  }

  public DiskState diskState() {
    return monitor.diskState();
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
  @Override
  public CompletionStage<Void> write(int partition, WriteBatch batch) {
    if (monitor.diskState() != DiskState.ROOMY && !batch.freesSpace()) {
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
   * may need a round trip to the leader; fails with {@link Refusal.Code#UNAVAILABLE}.
   */
  public CompletionStage<Void> barrier(int partition) {
    return partitions.get(partition).client().barrier();
  }

  /**
   * A {@link #barrier} that a leader needs only once in its term, after which it applies each write
   * before acknowledging it. A deposed leader that does not know it yet passes too, so use it only
   * for reads that a later write fences or a later barrier confirms.
   */
  public CompletionStage<Void> barrierOncePerTerm(int partition) {
    return partitions.get(partition).client().barrierOncePerTerm();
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
    OptionalLong asOf = partitions.get(partition).client().recentBarrier();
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
  @Override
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
    monitor.stop();
    replicas.close();
  }

  Partition partition(int number) {
    return partitions.get(number);
  }
}
