package dev.staffetta.store.log;

import dev.staffetta.config.StoreSettings;
import dev.staffetta.store.api.PartitionStatus;
import dev.staffetta.store.api.StoreException;
import dev.staffetta.store.disk.DamagedReplicaException;
import dev.staffetta.store.disk.RaftGroupDirectory;
import dev.staffetta.store.disk.RaftLogSegment;
import dev.staffetta.store.disk.RaftLogTailRepair;
import dev.staffetta.store.disk.RaftMetadata;
import dev.staffetta.store.disk.ReplicaDirectory;
import dev.staffetta.store.leveldb.ClosedReplicaException;
import dev.staffetta.store.leveldb.OpenLevelDbTracker;
import dev.staffetta.store.proto.Answers;
import dev.staffetta.store.proto.LogEntry;
import dev.staffetta.store.snapshot.ReplicaPeers;
import dev.staffetta.store.snapshot.SnapshotReceiver;
import dev.staffetta.store.snapshot.SnapshotSource;
import dev.staffetta.store.snapshot.SnapshotTransferManager;
import dev.staffetta.store.volume.ReplicaStore;
import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.proto.RaftProtos;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.FileListSnapshotInfo;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.ProtoUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state machine of one replica: applies log entries to LevelDB in order, on Ratis' updater
 * thread for the group.
 *
 * <p>LevelDB is stored beside the log, not in Ratis' state machine directory, which a received
 * snapshot replaces as a whole. Each LevelDB batch records its log entry, so a restart resumes
 * exactly there: that entry is reported as the latest snapshot at startup, since Ratis replays from
 * the snapshot. Later the entry at LevelDB's last sync is reported. Ratis never takes a snapshot or
 * truncates the log by itself.
 */
public final class PartitionStateMachine extends BaseStateMachine {
  /** What the replica tells; called on Ratis' threads, must not block. */
  public interface Listener {
    /** An entry of this size is in LevelDB. */
    void applied(int bytes);

    /**
     * Creates the new partition's replica from this one, which has all before the entry. Blocks.
     */
    void splitting(SplitEntry split, ReplicaStore store, TermIndex position) throws IOException;

    /** The replica's data shows that there are at least so many partitions. May block. */
    void hasEpoch(int partitions) throws IOException;

    /** This replica leads from now on, in this term. */
    void onLeader(long term);

    /** Another replica leads, or none that is known. */
    void onFollower(Optional<String> leader);

    /** The replicas on other nodes. */
    List<RaftPeer> otherPeers();

    /** Whether there is room on the disk for more than what makes room. */
    boolean hasRoom();

    /** What is on the disk is not what was written; on any thread, may be called again. */
    void damaged(String how);

    /** The log could not be written: nothing more can be promised. */
    void logFailed(Throwable cause);

    /** All that is to be applied is, and the log is closed next. */
    void onClosing();
  }

  /** What the replicas of a node have in common. */
  public record Setup(
      ReplicaStore.Options options,
      StoreSettings.Volumes volumes,
      OpenLevelDbTracker levels,
      Executor readers,
      SnapshotTransferManager transfers) {}

  private static final Logger log = LoggerFactory.getLogger(PartitionStateMachine.class);

  /** Between two questions of a leader whether a transfer has come to its end. */
  private static final long TRANSFER_POLL_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** How long a replica that came may wait until Ratis puts it into its place. */
  private static final long INSTALL_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(20);

  private final ReplicaStore.Options options;
  private final StoreSettings.Volumes volumes;
  private final OpenLevelDbTracker levels;
  private final Executor readers;
  private final SnapshotTransferManager transfers;
  private final Listener listener;

  /** Keeps a sync apart from the installation of a received replica. */
  private final Object installLock = new Object();

  /** Set once in initialize, before any other call, and again by a reinitialize. */
  private volatile Optional<OpenReplica> opened = Optional.empty();

  private volatile ReplicaDirectory directory;

  /** Ratis' own files and their lock. */
  private volatile Optional<RaftStorage> storage = Optional.empty();

  private volatile SnapshotSource source;
  private volatile SnapshotReceiver receiver;

  /** What the log need not have any more. */
  private volatile Optional<TermIndex> snapshot = Optional.empty();

  /** When a replica came whole that has not got its place yet. */
  private volatile Optional<Long> receivedNanos = Optional.empty();

  public PartitionStateMachine(Setup setup, Listener listener) {
    this.options = setup.options();
    this.volumes = setup.volumes();
    this.levels = setup.levels();
    this.readers = setup.readers();
    this.transfers = setup.transfers();
    this.listener = listener;
  }

  /** This replica's data; fails while it is not open. */
  public ReplicaStore store() {
    return requireOpened().store();
  }

  /** This replica's data with its background tasks; empty until it is open. */
  public Optional<OpenReplica> opened() {
    return opened;
  }

  private OpenReplica requireOpened() {
    return opened.orElseThrow(() -> new ClosedReplicaException("the partition is not open yet"));
  }

  @Override
  public void initialize(RaftServer server, RaftGroupId group, RaftStorage files)
      throws IOException {
    super.initialize(server, group, files);
    storage = Optional.of(files);
    directory = new ReplicaDirectory(files.getStorageDir().getRoot().toPath());
    source =
        new SnapshotSource(
            listener.toString(),
            transfers,
            this::store,
            round -> requireOpened().scrubber().digest(round));
    receiver =
        new SnapshotReceiver(listener.toString(), group, transfers, options.levelDb(), this::store);
    directory.recover();
    getLifeCycle()
        .startAndTransition(
            () -> {
              open();
              prepareLog(server.getId().toString());
            },
            IOException.class);
  }

  private void open() throws IOException {
    ReplicaPeers peers = new ReplicaPeers(getGroupId(), transfers, listener::otherPeers);
    ReplicaStore store =
        ReplicaStore.open(
            directory.level(), directory.volumes(), options, peers, listener::damaged);
    levels.track(store.level());
    opened =
        Optional.of(OpenReplica.of(listener.toString(), store, volumes, peers, listener::damaged));
    snapshot = store.applied();
    long next = snapshot.map(TermIndex::getIndex).orElse(-1L) + 1;
    OptionalLong first = directory.firstLogIndex();
    if (first.isPresent() && first.getAsLong() > next) {
      throw new DamagedReplicaException(
          directory.level()
              + " lacks entries "
              + next
              + " to "
              + (first.getAsLong() - 1)
              + ", and so does the log");
    }
    snapshot.ifPresent(this::setLastAppliedTermIndex);
    listener.hasEpoch(store.epoch());
  }

  /** Ratis opens the log when this replica has been initialized. */
  private void prepareLog(String node) throws IOException {
    Path files = directory.current();
    List<String> peers = new RaftGroupDirectory(directory.root(), listener.toString()).peers();
    long applied = snapshot.map(TermIndex::getIndex).orElse(-1L);
    if (RaftLogTailRepair.truncateTornTail(files, applied, peers.equals(List.of(node)))) {
      log.warn("{}: LevelDB is ahead of the Raft log, discarding the log", listener);
      store().sync();
      for (RaftLogSegment file : RaftLogSegment.in(files)) {
        file.delete();
      }
    }
  }

  /** On the leader: what is sent from another node has not seen this node's disk yet. */
  @Override
  public TransactionContext startTransaction(RaftClientRequest request) throws IOException {
    TransactionContext transaction = super.startTransaction(request);
    if (!listener.hasRoom()
        && !LogEntry.parseFrom(request.getMessage().getContent().asReadOnlyByteBuffer())
            .getMakesRoom()) {
      transaction.setException(new IOException("the disk is nearly full"));
    }
    return transaction;
  }

  @Override
  public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
    RaftProtos.LogEntryProto entry = transaction.getLogEntry();
    TermIndex position = TermIndex.valueOf(entry);
    if (position.getIndex() <= getLastAppliedTermIndex().getIndex()) {
      return CompletableFuture.completedFuture(Message.EMPTY);
    }
    var data = entry.getStateMachineLogEntry().getLogData();
    try {
      OpenReplica replica = requireOpened();
      LogEntry parsed = LogEntryApplier.parse(position, data.asReadOnlyByteBuffer());
      Answers answers = Answers.getDefaultInstance();
      // A split that was proposed twice is an empty entry the second time.
      if (parsed.getSplit().getPartitions() > replica.store().epoch()) {
        split(SplitEntry.of(parsed.getSplit()), replica.store(), position);
      } else {
        answers =
            LogEntryApplier.apply(
                replica.store(), position, parsed, replica.scrubber()::onRequestApplied);
      }
      updateLastAppliedTermIndex(position);
      listener.applied(data.size());
      return CompletableFuture.completedFuture(
          Message.valueOf(UnsafeByteOperations.unsafeWrap(answers.toByteArray())));
    } catch (IOException e) {
      throw new StoreException("log entry " + position + " cannot be applied: " + e, e);
    }
  }

  /** The child comes first: after a crash in between, the entry is applied again and finds it. */
  private void split(SplitEntry split, ReplicaStore store, TermIndex position) throws IOException {
    listener.splitting(split, store, position);
    split.applyTo(store, split.parent(), position);
    log.info("{}: split, partition {} begins", listener, split.child());
  }

  /** An entry that is Ratis' own: nothing to apply, but it counts. */
  @Override
  public void notifyTermIndexUpdated(long term, long index) {
    TermIndex position = TermIndex.valueOf(term, index);
    if (index > getLastAppliedTermIndex().getIndex()) {
      store().apply(position, store().newChanges());
      updateLastAppliedTermIndex(position);
    }
  }

  /** A linearizable query: by the time it is answered, all that was acknowledged is applied. */
  @Override
  public CompletableFuture<Message> query(Message request) {
    return LeaderReadProtocol.answer(request, store(), readers);
  }

  /** A {@code SnapshotRequest} of a replica that fetches all that is here. */
  @Override
  public CompletableFuture<Message> queryStale(Message request, long minIndex) {
    return source
        .answer(request.getContent().asReadOnlyByteBuffer())
        .thenApply(reply -> Message.valueOf(UnsafeByteOperations.unsafeWrap(reply)));
  }

  /**
   * The leader's log begins behind what is here: all that it has is fetched. Asked again when it
   * failed, by whoever leads then; when it came, Ratis calls {@link #pause} and {@link
   * #reinitialize}.
   */
  @Override
  public CompletableFuture<TermIndex> notifyInstallSnapshotFromLeader(
      RaftProtos.RoleInfoProto role, TermIndex firstInLog) {
    RaftProtos.RaftPeerProto leader = role.getFollowerInfo().getLeaderInfo().getId();
    return receiver
        .receive(directory, ProtoUtils.toRaftPeer(leader), firstInLog.getIndex() - 1)
        // Null is Ratis' word for nothing newer than what is here.
        .thenApply(
            received -> {
              if (received.getIndex() <= getLastAppliedTermIndex().getIndex()) {
                receiver.discardReceived(directory, received);
                return null;
              }
              receivedNanos = Optional.of(System.nanoTime());
              return received;
            });
  }

  /**
   * While a replica is being received, Ratis' leader asks without a pause whether it is there, and
   * each time writes the configuration to the disk here and calls this: so here is the pause. It is
   * the question's own thread.
   */
  @Override
  public void notifyConfigurationChanged(
      long term, long index, RaftProtos.RaftConfigurationProto configuration) {
    if (receiver.isWanted()) {
      LockSupport.parkNanos(TRANSFER_POLL_INTERVAL_NANOS);
    }
  }

  /** The indexes of the snapshots whose receivers need the log after them. */
  public List<Long> snapshotsBeingSent() {
    SnapshotSource open = source;
    return open == null ? List.of() : open.activeSnapshots();
  }

  /**
   * Whether a replica came that Ratis does not put into its place. That is so when a leader with a
   * longer log follows just then: it does not ask for it, and Ratis takes no entries before it was
   * asked. A restart helps.
   */
  public boolean isStuck() {
    return receivedNanos.filter(at -> System.nanoTime() - at > INSTALL_TIMEOUT_NANOS).isPresent();
  }

  /** How far a snapshot that is being received has come. */
  public Optional<PartitionStatus.Transfer> receiving() {
    SnapshotReceiver open = receiver;
    return open == null ? Optional.empty() : open.progress();
  }

  /** Makes what was applied durable, so that the log can be truncated. Blocks; on any thread. */
  public void sync() throws IOException {
    synchronized (installLock) {
      TermIndex applied = getLastAppliedTermIndex();
      if (applied.getIndex() >= 0) {
        store().sync();
        snapshot = Optional.of(applied);
      }
    }
  }

  /** The last entry that the log is not needed for; -1: none. */
  public long durableIndex() {
    return snapshot.map(TermIndex::getIndex).orElse(-1L);
  }

  @Override
  public SnapshotInfo getLatestSnapshot() {
    // Null is Ratis' word for none.
    return snapshot.map(at -> new FileListSnapshotInfo(List.of(), at)).orElse(null);
  }

  /** Called for every piece of a snapshot that is received: may be called twice. */
  @Override
  public void pause() {
    if (getLifeCycleState() == LifeCycle.State.RUNNING) {
      getLifeCycle().transition(LifeCycle.State.PAUSING);
      getLifeCycle().transition(LifeCycle.State.PAUSED);
    }
  }

  @Override
  public void reinitialize() throws IOException {
    if (getLifeCycleState() == LifeCycle.State.PAUSED) {
      getLifeCycle().transition(LifeCycle.State.STARTING);
      source.endAll();
      synchronized (installLock) {
        requireOpened().close();
        directory.installReceived();
        receivedNanos = Optional.empty();
        open();
      }
      getLifeCycle().transition(LifeCycle.State.RUNNING);
    }
  }

  @Override
  public void notifyLeaderReady() {
    var unused =
        getServer()
            .thenAccept(
                server -> {
                  try {
                    listener.onLeader(server.getDivision(getGroupId()).getInfo().getCurrentTerm());
                  } catch (IOException e) {
                    log.error("Partition {} leads but is not there", getGroupId(), e);
                  }
                });
  }

  @Override
  public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId leader) {
    syncTerm();
    // Ratis waits for a transfer that was begun, while another leader may do with its log.
    receiver.interrupt("the leader has changed");
    if (!member.getPeerId().equals(leader)) {
      listener.onFollower(Optional.ofNullable(leader).map(RaftPeerId::toString));
    }
  }

  /** Ratis names a term's leader after it has stored the term, and before it takes any entry. */
  private void syncTerm() {
    // An interrupt would close the channel before the fsync; it is kept for the caller.
    boolean isInterrupted = Thread.interrupted();
    try {
      RaftMetadata.sync(storage.orElseThrow());
    } catch (NoSuchFileException | ClosedByInterruptException e) {
      throw new StoreException(listener + " is being closed", e);
    } catch (IOException e) {
      listener.logFailed(e);
      throw new StoreException(listener + ": cannot fsync its Raft term", e);
    } finally {
      if (isInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  @Override
  public void notifyNotLeader(java.util.Collection<TransactionContext> pendingEntries) {
    listener.onFollower(Optional.empty());
  }

  @Override
  public void notifyLogFailed(Throwable cause, RaftProtos.LogEntryProto failedEntry) {
    listener.logFailed(cause);
  }

  @Override
  public void close() throws IOException {
    listener.onClosing();
    if (receiver != null) {
      receiver.close();
      source.endAll();
    }
    Optional<OpenReplica> open = opened;
    if (open.isPresent()) {
      open.get().close();
    }
  }

  /** The group could not be opened: Ratis closes nothing of it, and keeps its lock. */
  public void abandon() throws IOException {
    try {
      close();
    } finally {
      if (storage.isPresent()) {
        storage.get().close();
      }
    }
  }
}
