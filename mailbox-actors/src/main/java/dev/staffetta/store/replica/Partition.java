package dev.staffetta.store.replica;

import dev.staffetta.config.StoreSettings;
import dev.staffetta.model.Refusal;
import dev.staffetta.store.api.PartitionStatus;
import dev.staffetta.store.api.StoreException;
import dev.staffetta.store.api.StoreListener;
import dev.staffetta.store.api.StorePeer;
import dev.staffetta.store.api.StoreTraffic;
import dev.staffetta.store.disk.RaftGroupDirectory;
import dev.staffetta.store.disk.ReplicaDirectory;
import dev.staffetta.store.keys.CompareAndSet;
import dev.staffetta.store.keys.KeyFamily;
import dev.staffetta.store.keys.KeyRange;
import dev.staffetta.store.keys.KeyValueScan;
import dev.staffetta.store.keys.PartitionLayout;
import dev.staffetta.store.keys.ReplicaReader;
import dev.staffetta.store.keys.StoreKeys;
import dev.staffetta.store.keys.WriteBatch;
import dev.staffetta.store.leader.PartitionGroup;
import dev.staffetta.store.leader.RaftRequestRouter;
import dev.staffetta.store.leader.RaftRequestSubmitter;
import dev.staffetta.store.leveldb.OpenLevelDbTracker;
import dev.staffetta.store.log.GroupCommitScheduler;
import dev.staffetta.store.log.LeaderReadProtocol;
import dev.staffetta.store.log.OpenReplica;
import dev.staffetta.store.log.PartitionStateMachine;
import dev.staffetta.store.log.PartitionWriter;
import dev.staffetta.store.log.SplitEntry;
import dev.staffetta.store.scrub.VerificationRequest;
import dev.staffetta.store.snapshot.SnapshotReceiver;
import dev.staffetta.store.snapshot.SnapshotTransferManager;
import dev.staffetta.store.volume.ChunkSource;
import dev.staffetta.store.volume.OwnKeysReader;
import dev.staffetta.store.volume.ReplicaStore;
import dev.staffetta.store.volume.ReplicaView;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.LongAdder;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One partition as this node sees it, with a replica here or without: the replica comes and goes
 * while the node runs, the partition stays.
 */
public final class Partition implements Replica.ReplicaListener, ReplicaReader, PartitionGroup {
  private static final Logger log = LoggerFactory.getLogger(Partition.class);

  /** Passes every epoch check; for the partition's own records, which no split moves. */
  static final int ANY_LAYOUT = PartitionLayout.MAX_PARTITIONS;

  private static final String NOT_LEADER_REASON = "another node leads it";

  private final int number;
  private final RaftGroupId group;
  private final RaftGroupDirectory directory;
  private final StoreSettings settings;
  private final ReplicaStore.Options options;
  private final OpenLevelDbTracker levels;
  private final Executor readers;
  private final StoreListener listener;

  /** Set once in connect, before the partition is used. */
  private volatile RaftServer server;

  private volatile PartitionSplitter splitter;
  private volatile SnapshotTransferManager transfers;
  private volatile GroupCommitScheduler writing;
  private volatile Executor truncating;
  private volatile RaftRequestSubmitter submitter;
  private volatile PartitionWriter writer;
  private volatile RaftRequestSubmitter atLeader;
  private volatile PartitionWriter writerAtLeader;

  /** Changed on the one thread that adds and removes groups. */
  private volatile Optional<Replica> replica = Optional.empty();

  /** Whether the replica on the disk must be thrown away, and can be fetched anew. */
  private volatile boolean damaged;

  /** What was told of a replica that is the only one. */
  private volatile String lastDamage = "";

  /** Why the replica on the disk does not run. */
  private volatile Optional<String> ailment = Optional.empty();

  private volatile boolean hasRoom = true;

  /** Keeps a split and the thread that changes groups from both creating the directory. */
  private final Object creationLock = new Object();

  /** By any replica that was here. */
  private final LongAdder appliedBytes = new LongAdder();

  private final LongAdder quorumReads = new LongAdder();

  /** Replaced whenever the replica or its leader changes. */
  private volatile BarrierCache barriers = newBarrierCache(false);

  Partition(
      int number,
      RaftGroupId group,
      RaftGroupDirectory directory,
      StoreSettings settings,
      ReplicaStore.Options options,
      OpenLevelDbTracker levels,
      Executor readers,
      StoreListener listener) {
    this.number = number;
    this.group = group;
    this.directory = directory;
    this.settings = settings;
    this.options = options;
    this.levels = levels;
    this.readers = readers;
    this.listener = listener;
  }

  /** Gives it the server that its group runs in. */
  void connect(
      RaftServer raft,
      RaftRequestRouter routes,
      SnapshotTransferManager ofNode,
      GroupCommitScheduler gathering,
      ScheduledExecutorService timer,
      Executor logTruncating,
      PartitionSplitter splits) {
    splitter = splits;
    server = raft;
    truncating = logTruncating;
    transfers = ofNode;
    writing = gathering;
    Duration timeout = settings.writeTimeout();
    submitter = RaftRequestSubmitter.toOwnServer(this, raft, timeout, timer);
    writer = new PartitionWriter(toString(), settings.queueBytes(), submitter::write, writing);
    atLeader = RaftRequestSubmitter.toLeader(this, routes, timeout, timer);
    writerAtLeader =
        new PartitionWriter(toString(), settings.queueBytes(), atLeader::write, writing);
  }

  int number() {
    return number;
  }

  @Override
  public RaftGroupId id() {
    return group;
  }

  RaftGroupDirectory directory() {
    return directory;
  }

  ReplicaStore.Options options() {
    return options;
  }

  /** Takes the directory that a split has made, unless this node has had a replica. */
  boolean adopt(RaftGroupDirectory made) throws IOException {
    synchronized (creationLock) {
      if (directory.wasUsed()) {
        return false;
      }
      made.moveTo(directory);
      return true;
    }
  }

  /** Ensures that no split creates a replica here later. Call it before one is added or removed. */
  void excludeFromSplit() throws IOException {
    if (number >= splitter.layout().initial()) {
      splitter.recordPartitions(number + 1);
      synchronized (creationLock) {
        directory.markUsed();
      }
    }
  }

  boolean awaitsSplit() {
    return splitter.awaitsSplit(this);
  }

  @Override
  public void splitting(SplitEntry split, ReplicaStore store, TermIndex position)
      throws IOException {
    splitter.createChild(this, split, store, position);
  }

  @Override
  public void hasEpoch(int partitions) throws IOException {
    splitter.recordPartitions(partitions);
  }

  @Override
  public int partitions() {
    return splitter.layout().count();
  }

  /** Submits a whole log entry, past the writes that wait. */
  CompletionStage<ByteBuffer> writeEntry(byte[] entry) {
    return submitter.write(entry);
  }

  /** See {@link SplitCleaner#nextStep}. */
  public Optional<WriteBatch> nextCleanupStep(Instant due) {
    return opened().flatMap(open -> SplitCleaner.nextStep(open.store(), due));
  }

  private boolean isCleaningUp() {
    try {
      return opened().filter(open -> open.store().isCleaningUp()).isPresent();
    } catch (StoreException e) {
      log.debug("{} cannot be read now", this, e);
      return false;
    }
  }

  Optional<Replica> replica() {
    return replica;
  }

  /** The data of a replica that runs. */
  Optional<OpenReplica> opened() {
    return replica
        .filter(here -> here.isOpen() && ailment.isEmpty())
        .flatMap(here -> here.stateMachine().opened());
  }

  /** The state machine of a group that Ratis is about to open. */
  PartitionStateMachine attach() {
    Replica fresh =
        new Replica(
            server,
            group,
            directory,
            new PartitionStateMachine.Setup(
                options, settings.volumes(), levels, readers, transfers),
            settings,
            truncating,
            this);
    barriers = newBarrierCache(false);
    replica = Optional.of(fresh);
    ailment = Optional.empty();
    return fresh.stateMachine();
  }

  /** The replica is gone, or about to. Writes on their way are given up. */
  void detach(String because) {
    replica = Optional.empty();
    barriers = newBarrierCache(false);
    writer.failPending(because);
    listener.onFollower(number, Optional.empty());
  }

  /** The replica could not be opened: Ratis does not close what was. */
  void discard(String because) {
    replica.ifPresent(
        failed -> {
          try {
            failed.stateMachine().abandon();
          } catch (IOException | RuntimeException e) {
            log.warn("{} cannot be closed", this, e);
          }
        });
    detach(because);
  }

  /** Notes that there is a replica on the disk that cannot run; empty: no more. */
  void setUnhealthyReason(Optional<String> why) {
    ailment = why;
  }

  Optional<String> unhealthyReason() {
    return ailment;
  }

  /** Whether there is a replica, and it runs. */
  public boolean hasRunningReplica() {
    return replica.isPresent() && ailment.isEmpty();
  }

  @Override
  public Optional<RaftPeer> leader() {
    return replica.flatMap(Replica::leader);
  }

  @Override
  public List<RaftPeer> peers() {
    return replica.map(Replica::peers).orElse(List.of());
  }

  public boolean leads() {
    return replica.filter(Replica::leads).isPresent();
  }

  public CompletionStage<Void> write(WriteBatch batch) {
    if (replica.isEmpty()) {
      return CompletableFuture.failedFuture(unavailable(NOT_LEADER_REASON));
    }
    return writer.write(batch);
  }

  /** Also where this node leads: it may do so no more by the time the entry is sent. */
  public CompletionStage<Void> writeAtLeader(WriteBatch batch) {
    return writerAtLeader.write(batch);
  }

  public CompletionStage<List<Optional<byte[]>>> getAtLeader(List<byte[]> keys, int partitions) {
    return ask(atLeader, LeaderReadProtocol.question(keys, partitions))
        .thenApply(LeaderReadProtocol::values);
  }

  public CompletionStage<List<Optional<byte[]>>> firstKeysAtLeader(
      List<byte[]> prefixes, int partitions) {
    return ask(atLeader, LeaderReadProtocol.firstKeys(prefixes, partitions))
        .thenApply(LeaderReadProtocol::values);
  }

  public CompletionStage<List<KeyValueScan.Pair>> scanAtLeader(
      KeyRange range, int limit, int partitions) {
    return ask(atLeader, LeaderReadProtocol.scan(range, limit, partitions))
        .thenApply(LeaderReadProtocol::pairs);
  }

  private CompletionStage<Message> ask(RaftRequestSubmitter server, Message question) {
    quorumReads.increment();
    return server.ask(question);
  }

  public long quorumReads() {
    return quorumReads.sum();
  }

  /** Has every replica verify its data; completes with the round that they will report. */
  public CompletionStage<Long> requestVerification() {
    return getAtLeader(List.of(StoreKeys.verificationRequest()), ANY_LAYOUT)
        .thenCompose(
            stored -> {
              VerificationRequest last = VerificationRequest.of(stored.get(0));
              VerificationRequest next = last.next(options.clock().instant(), true);
              // If another request came in between, it is at least as new and serves as well.
              return CompareAndSet.isApplied(
                      writeAtLeader(next.replacing(last).routedAmong(ANY_LAYOUT)))
                  .thenApply(isApplied -> isApplied ? next.round() : last.round() + 1);
            });
  }

  public CompletionStage<Void> barrier() {
    return replica.isEmpty()
        ? CompletableFuture.failedFuture(unavailable("it has no replica here"))
        : ask(submitter, Message.EMPTY).thenAccept(nothing -> {});
  }

  public CompletionStage<Void> barrierOncePerTerm() {
    return barriers.oncePerTerm();
  }

  /** See {@link BarrierCache#recent}. */
  public OptionalLong recentBarrier() {
    return hasRunningReplica() ? barriers.recent() : OptionalLong.empty();
  }

  private BarrierCache newBarrierCache(boolean isLeader) {
    return new BarrierCache(this::barrier, isLeader, System::nanoTime);
  }

  @Override
  public Optional<byte[]> get(byte[] key) {
    return new OwnKeysReader(store()).get(key);
  }

  @Override
  public KeyValueScan scan(KeyRange range) {
    return new OwnKeysReader(store()).scan(range);
  }

  /** The replica's data as it is now; must be closed. */
  public ReplicaView view() {
    return store().view().withoutForeignKeys();
  }

  private ReplicaStore store() {
    return replica.orElseThrow(() -> unavailable("it has no replica here")).stateMachine().store();
  }

  /** Refuses all writes from now on. */
  public void refuseWrites(String because) {
    writer.close(because);
    writerAtLeader.close(because);
  }

  /** Gives up the writes that wait and those on their way; later ones are taken again. */
  void failPendingWrites(String because) {
    writer.failPending(because);
  }

  /** Refuses all writes from now on, and gives up those on their way. */
  void abortWrites(String because) {
    writer.abort(because);
  }

  public PartitionStatus status() {
    Optional<Replica> here = replica;
    Optional<RaftServer.Division> division = here.flatMap(Replica::division);
    Optional<DivisionInfo> info = division.map(RaftServer.Division::getInfo);
    // Before the leader: of an election between the two the leader is newer than the term, which
    // the next look corrects.
    long term = info.map(DivisionInfo::getCurrentTerm).orElse(0L);
    return new PartitionStatus(
        number,
        hasRunningReplica(),
        ailment,
        here.map(Replica::peers).orElse(List.of()).stream().map(StorePeer::of).toList(),
        info.map(DivisionInfo::getLeaderId).map(RaftPeerId::toString),
        leads(),
        here.map(Replica::followers).orElse(List.of()),
        term,
        here.map(r -> r.stateMachine().getLastAppliedTermIndex().getIndex()).orElse(0L),
        here.map(Replica::committedIndex).orElse(0L),
        here.map(Replica::diskBytes).orElse(0L),
        here.flatMap(r -> r.stateMachine().receiving()),
        writer.entries(),
        writer.batches(),
        writer.bytes(),
        writer.queuedBytes(),
        opened().map(open -> open.scrubber().status()),
        isCleaningUp(),
        awaitsSplit());
  }

  public StoreTraffic traffic() {
    return new StoreTraffic(writer.answeredEntries(), writer.nanosToAnswer(), appliedBytes.sum());
  }

  @Override
  public void onLeader(Replica who, long term) {
    if (isCurrent(who)) {
      barriers = newBarrierCache(true);
      listener.onLeader(number, term);
      writing.execute(this::dropStaged);
    }
  }

  /** Pieces that were staged under an earlier leader are never completed. */
  private void dropStaged() {
    WriteBatch.Builder batch = WriteBatch.builder().markFreesSpace();
    try (KeyValueScan staged = scan(KeyFamily.STAGED.range())) {
      staged.forEachRemaining(piece -> batch.delete(piece.key()));
    } catch (StoreException | Refusal e) {
      log.debug("{} is closing", this, e);
      return;
    }
    if (batch.changes() > 0) {
      var unused = write(batch.build().routedAmong(ANY_LAYOUT));
    }
  }

  @Override
  public void onFollower(Replica who, Optional<String> leader) {
    if (isCurrent(who)) {
      barriers = newBarrierCache(false);
      listener.onFollower(number, leader);
    }
  }

  @Override
  public void applied(int bytes) {
    appliedBytes.add(bytes);
  }

  @Override
  public boolean hasRoom() {
    return hasRoom;
  }

  @Override
  public long availableBytes() {
    return hasRoom ? transfers.room().availableBytes() : 0;
  }

  /** Tells whether the disk has room for more than what makes room. */
  public void setHasRoom(boolean room) {
    hasRoom = room;
  }

  /**
   * Another node has what is damaged here: this replica is given up. With no other, what can be
   * read is worth more than a stop.
   */
  @Override
  public void damaged(Replica who, String how) {
    if (!isCurrent(who) || damaged) {
      return;
    }
    if (who.isAlone()) {
      if (!how.equals(lastDamage)) {
        lastDamage = how;
        log.error("{}: {}; no other node has it", this, how);
      }
      return;
    }
    directory.markDamaged(how);
    damaged = true;
    ailment = Optional.of(how);
    writer.failPending("its replica here is damaged");
  }

  /**
   * Fetches from another replica what is not in the log of this one, which does not run. Blocks.
   *
   * @param from has all that the log here does not begin with
   */
  void refill(RaftPeer from) throws IOException {
    ReplicaDirectory files = new ReplicaDirectory(directory.root());
    long needed = files.firstLogIndex().orElse(0) - 1;
    ReplicaDirectory.delete(files.scratch());
    try (ReplicaStore scratch =
            ReplicaStore.open(
                files.scratch(), files.volumes(), options, ChunkSource.NONE, how -> {});
        SnapshotReceiver receiver =
            new SnapshotReceiver(toString(), group, transfers, options.levelDb(), () -> scratch)) {
      receiver.receive(files, from, needed).get();
      directory.clearDamaged();
    } catch (ExecutionException e) {
      throw new IOException("it could not be fetched: " + e, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the node is stopping");
    }
  }

  boolean isDamaged() {
    return damaged;
  }

  /** Notes whether what is on the disk is of no use. */
  void setDamaged(boolean now) {
    damaged = now;
  }

  private boolean isCurrent(Replica who) {
    return replica.filter(current -> current == who).isPresent();
  }

  @Override
  public void logFailed(Throwable cause) {
    writer.abort("its log cannot be written");
    listener.failed(this + ": the log could not be written: " + cause);
  }

  private Refusal unavailable(String because) {
    return new Refusal(Refusal.Code.UNAVAILABLE, this + " is not available: " + because);
  }

  @Override
  public String toString() {
    return "partition " + number;
  }
}
