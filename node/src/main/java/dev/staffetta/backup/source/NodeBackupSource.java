package dev.staffetta.backup.source;

import dev.staffetta.backup.format.Layouts;
import dev.staffetta.backup.proto.BackupStatus;
import dev.staffetta.backup.proto.ClusterDescription;
import dev.staffetta.backup.proto.ContentSlice;
import dev.staffetta.backup.proto.ContentsReply;
import dev.staffetta.backup.proto.ContentsRequest;
import dev.staffetta.backup.proto.RecordsReply;
import dev.staffetta.backup.proto.RecordsRequest;
import dev.staffetta.backup.proto.SliceData;
import dev.staffetta.cluster.keyring.NodeKeys;
import dev.staffetta.config.Settings;
import dev.staffetta.core.async.Stages;
import dev.staffetta.core.model.Refusal;
import dev.staffetta.ports.DkimKeys;
import dev.staffetta.store.Store;
import dev.staffetta.store.api.PartitionStatus;
import dev.staffetta.store.api.StorePeer;
import dev.staffetta.store.api.StoreTraffic;
import dev.staffetta.store.clock.ClockGuard;
import dev.staffetta.store.keys.PartitionLayout;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;

/** The whole cluster as a {@link BackupSource}, on any of its nodes. */
public final class NodeBackupSource implements BackupSource, AutoCloseable {
  /** A backup is throttled when the store's write rate reaches either of these. */
  private static final long BUSY_ENTRIES_PER_SECOND = 40;

  private static final long BUSY_BYTES_PER_SECOND = 1 << 20;
  private static final Duration SAMPLE_INTERVAL = Duration.ofSeconds(1);

  private final Settings settings;
  private final Store store;
  private final NodeKeys keys;
  private final DkimKeys dkimKeys;
  private final BooleanSupplier areSecretsSettled;
  private final Supplier<ClusterDescription> site;
  private final LocalExports local;
  private final RemoteExports remote;
  private final Cancellable timer;
  private volatile StoreTraffic lastTraffic;
  private volatile boolean isBusy;

  /**
   * Creates the source.
   *
   * @param areSecretsSettled false while the cluster key or the admin token is being rotated
   * @param site gives the site term and the origin
   */
  public NodeBackupSource(
      ActorSystem<?> system,
      Settings settings,
      Store store,
      DkimKeys dkimKeys,
      NodeKeys keys,
      BooleanSupplier areSecretsSettled,
      Supplier<ClusterDescription> site) {
    this.site = site;
    this.keys = keys;
    this.areSecretsSettled = areSecretsSettled;
    this.dkimKeys = dkimKeys;
    this.settings = settings;
    this.store = store;
    this.local = new LocalExports(store);
    var blocking = system.dispatchers().lookup(DispatcherSelector.blocking());
    this.remote = new RemoteExports(system, local, blocking);
    this.lastTraffic = store.traffic();
    this.timer =
        system
            .scheduler()
            .scheduleWithFixedDelay(SAMPLE_INTERVAL, SAMPLE_INTERVAL, this::onTick, blocking);
  }

  @Override
  public ClusterDescription describe() {
    List<Integer> withoutQuorum = partitionsWithoutQuorum();
    return site.get().toBuilder()
        .addAllWithoutQuorum(withoutQuorum)
        .setName(store.cluster())
        .setPartitions(store.partitions())
        .setInitialPartitions(store.initialPartitions())
        .setFinalizedLevel(store.finalizedLevel())
        .setTimeMillis(System.currentTimeMillis())
        .setNode(settings.node().name())
        .setIsEncrypted(keys.hasKeys())
        .addAllFiles(SettingsFiles.read(settings, keys.masterKeys(), areSecretsSettled))
        .build();
  }

  @Override
  public RecordsReply records(RecordsRequest request) {
    requirePartition(request.getPartition(), request.getPartitions());
    boolean isLocal =
        request.getExport().isEmpty()
            ? store.hasVotingReplica(request.getPartition())
            : request.getNode().isEmpty();
    return isLocal ? local.next(request) : remote.next(request);
  }

  @Override
  public ContentsReply contents(ContentsRequest request) {
    requirePartition(request.getPartition(), request.getPartitions());
    List<ContentSlice> slices = request.getSlicesList();
    if (slices.size() > MAX_REQUEST_SLICES
        || slices.stream().mapToLong(ContentSlice::getLength).sum() > MAX_REQUEST_BYTES
        || !slices.stream().allMatch(NodeBackupSource::isValid)) {
      throw new IllegalArgumentException(
          "a request may have 512 slices of 4 MiB in all, each with a 16-byte content id");
    }

    return ContentsReply.newBuilder()
        .addAllSlices(slices.stream().map(slice -> read(request, slice)).toList())
        .setIsBusy(isBusy)
        .build();
  }

  @Override
  public void generateDkimKey(String domain) {
    Blocking.await(dkimKeys.dkimKeys(domain));
  }

  @Override
  public void record(BackupStatus outcome) {
    new BackupStatusStore(store).update(status -> Optional.of(withOutcome(status, outcome)));
  }

  /** The size of each of this node's replicas, by partition, except those still being filled. */
  public Map<Integer, Long> replicaBytes() {
    return store.status().stream()
        .filter(replica -> replica.hasReplica() && replica.transfer().isEmpty())
        .filter(
            replica ->
                replica.peers().stream()
                    .map(StorePeer::node)
                    .anyMatch(settings.node().name()::equals))
        .collect(Collectors.toMap(PartitionStatus::partition, PartitionStatus::diskBytes));
  }

  /** To be called before the store is closed. */
  @Override
  public void close() {
    timer.cancel();
    local.close();
  }

  private static BackupStatus.Builder withOutcome(BackupStatus status, BackupStatus outcome) {
    BackupStatus.Builder next = status.toBuilder().clearMissingPartitions();
    if (outcome.getMissingPartitionsCount() > 0) {
      return next.addAllMissingPartitions(outcome.getMissingPartitionsList());
    }
    long now = System.currentTimeMillis();
    long started = Math.min(outcome.getLastSuccessMillis(), now);
    long before = status.getLastSuccessMillis();
    boolean isInFuture = before > now + ClockGuard.TOLERANCE.toMillis();
    return next.setLastSuccessMillis(isInFuture ? started : Math.max(started, before));
  }

  /**
   * The partitions that a backup has to leave out. There are none if nothing would be left to save.
   */
  private List<Integer> partitionsWithoutQuorum() {

    List<Integer> all = IntStream.range(0, store.partitions()).boxed().toList();
    List<Integer> lost = Blocking.await(Stages.filter(all, this::hasLostQuorum));
    return lost.size() == all.size() ? List.of() : lost;
  }

  /** A read waits for a whole election, and more. */
  private CompletionStage<Boolean> hasLostQuorum(int partition) {
    return store
        .outages()
        .hasLeader(partition)
        .thenCompose(
            hasLeader ->
                hasLeader
                    ? CompletableFuture.completedStage(false)
                    : store
                        .getAtLeader(partition, List.of())
                        .handle((nothing, failure) -> failure != null));
  }

  private static boolean isValid(ContentSlice slice) {
    return slice.getId().size() == 2 * Long.BYTES
        && slice.getLength() >= 0
        && slice.getOffset() >= 0
        && slice.getOffset() + slice.getLength() >= 0;
  }

  /** A message that has left its partition may have gone to one that was split off from it. */
  private SliceData read(ContentsRequest request, ContentSlice slice) {
    SliceData data =
        new ContentSliceReader(store, request.getPartition(), request.getAcceptsChunks())
            .read(slice);
    PartitionLayout layout = store.layout();
    int exported = Math.max(request.getPartitions(), layout.initial());
    for (int child = exported;
        child < layout.count() && data.getState() == SliceData.State.DELETED;
        child++) {
      if (Layouts.ancestor(layout, child, exported) == request.getPartition()) {
        data = new ContentSliceReader(store, child, request.getAcceptsChunks()).read(slice);
      }
    }
    return data;
  }

  private void requirePartition(int partition, int knownToReader) {
    if (knownToReader > store.partitions()) {
      throw new Refusal(
          Refusal.Code.UNAVAILABLE, "this node has not learnt of the latest split yet");
    }
    if (partition < 0 || partition >= store.partitions()) {
      throw new IllegalArgumentException("there is no partition " + partition);
    }
  }

  private void onTick() {
    StoreTraffic before = lastTraffic;
    StoreTraffic now = store.traffic();
    lastTraffic = now;
    isBusy =
        now.answeredEntries() - before.answeredEntries() >= BUSY_ENTRIES_PER_SECOND
            || now.appliedBytes() - before.appliedBytes() >= BUSY_BYTES_PER_SECOND;
    local.closeIdle();
  }
}
