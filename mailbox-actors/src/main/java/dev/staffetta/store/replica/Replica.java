package dev.staffetta.store.replica;

import dev.staffetta.config.StoreSettings;
import dev.staffetta.store.api.FollowerTerm;
import dev.staffetta.store.api.PartitionStatus;
import dev.staffetta.store.api.StoreException;
import dev.staffetta.store.changes.LogEntries;
import dev.staffetta.store.disk.RaftGroupDirectory;
import dev.staffetta.store.disk.RaftLogSegment;
import dev.staffetta.store.disk.ReplicaDirectory;
import dev.staffetta.store.encryption.MissingKeyException;
import dev.staffetta.store.leveldb.ClosedReplicaException;
import dev.staffetta.store.link.FollowerTerms;
import dev.staffetta.store.link.LinkRaftServerRpc;
import dev.staffetta.store.log.PartitionStateMachine;
import dev.staffetta.store.log.SplitEntry;
import dev.staffetta.store.volume.ReplicaStore;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import org.apache.ratis.proto.RaftProtos;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.LifeCycle;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A partition's replica on this node, from the opening of its group until it is closed or removed:
 * its state machine, whether it is the leader, and when its log is truncated.
 */
final class Replica implements PartitionStateMachine.Listener {
  /** Receives the replica's Raft events. Called on Ratis' threads. */
  interface ReplicaListener {
    void onLeader(Replica replica, long term);

    void onFollower(Replica replica, Optional<String> leader);

    void damaged(Replica replica, String reason);

    void logFailed(Throwable cause);

    boolean hasRoom();

    /** Free disk space above the threshold at which new mail is refused. */
    long availableBytes();

    void applied(int bytes);

    void splitting(SplitEntry split, ReplicaStore store, TermIndex position) throws IOException;

    void missedSplits(int oldEpoch, int newEpoch);

    void hasEpoch(int partitions) throws IOException;
  }

  private static final Logger log = LoggerFactory.getLogger(Replica.class);

  private final RaftServer server;
  private final RaftGroupId groupId;
  private final String partitionName;
  private final long syncAfterBytes;
  private final Executor truncationExecutor;
  private final LogTruncator truncator;
  private final ReplicaListener listener;
  private final RaftGroupDirectory directory;
  private final PartitionStateMachine stateMachine;
  private final CompletableFuture<Void> leaderKnown = new CompletableFuture<>();
  private final AtomicLong bytesSinceSync = new AtomicLong();
  private final AtomicBoolean isSyncQueued = new AtomicBoolean();
  private final AtomicBoolean isReleaseQueued = new AtomicBoolean();

  private volatile boolean isOpen;

  /** The log of the open group; Ratis finds no group that is being removed. */
  private volatile Optional<RaftLog> raftLog = Optional.empty();

  private volatile Optional<MissingKeyException> missingKey = Optional.empty();
  private volatile boolean isLeader;
  private volatile long diskBytes;

  Replica(
      RaftServer server,
      RaftGroupId groupId,
      RaftGroupDirectory directory,
      PartitionStateMachine.Setup setup,
      StoreSettings settings,
      Executor truncationExecutor,
      LogRetentionBudget logBudget,
      ReplicaListener listener) {
    this.server = server;
    this.groupId = groupId;
    this.partitionName = directory.partition();
    this.syncAfterBytes = settings.raft().cutAfterBytes();
    this.truncationExecutor = truncationExecutor;
    this.listener = listener;
    this.directory = directory;
    this.stateMachine = new PartitionStateMachine(setup, this);
    this.truncator =
        new LogTruncator(logBudget, new ReplicaDirectory(directory.root()).current(), stateMachine);
  }

  PartitionStateMachine stateMachine() {
    return stateMachine;
  }

  /** Empty until the group is running. */
  Optional<LogEntries> logEntries() {
    return raftLog.map(entries -> new ReplicaLogEntries(entries, stateMachine));
  }

  boolean leads() {
    return isLeader;
  }

  /** Completes when the leader is known. */
  CompletionStage<Void> whenLeaderKnown() {
    return leaderKnown;
  }

  Optional<RaftServer.Division> division() {
    try {
      return Optional.of(server.getDivision(groupId));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /** The nodes that have replicas, according to the latest configuration in the local log. */
  List<RaftPeer> peers() {
    return division()
        .map(division -> division.getRaftConf().getCurrentPeers())
        .map(List::copyOf)
        .orElse(List.of());
  }

  /** The leader, as far as this node knows. */
  Optional<RaftPeer> leader() {
    return division()
        .map(division -> division.getInfo().getLeaderId())
        .flatMap(id -> peers().stream().filter(peer -> peer.getId().equals(id)).findFirst());
  }

  /** See {@link FollowerTerms#of}. Never waits for a group that is being opened. */
  Optional<FollowerTerm> followerTerm() {
    return isOpen && !isLeader ? division().flatMap(FollowerTerms::of) : Optional.empty();
  }

  /** Whether each of the terms {@link FollowerTerms#confirms} this replica's leadership. */
  boolean isConfirmedBy(Collection<FollowerTerm> terms) {
    Optional<RaftServer.Division> group = isLeader ? division() : Optional.empty();
    return group.isPresent()
        && terms.stream().allMatch(term -> FollowerTerms.confirms(term, group.get()));
  }

  /** The current peers plus, during a membership change, the previous ones. */
  Collection<RaftPeer> allPeers() {
    return division().map(division -> division.getRaftConf().getAllPeers()).orElse(List.of());
  }

  /** The replication progress of the followers; empty if this replica is not the leader. */
  List<PartitionStatus.Follower> followers() {
    Optional<RaftServer.Division> division = division();
    if (division.isEmpty() || !isLeader) {
      return List.of();
    }
    DivisionInfo info = division.get().getInfo();
    List<RaftProtos.ServerRpcProto> nodes =
        info.getRoleInfoProto().getLeaderInfo().getFollowerInfoList();
    long[] matches = info.getFollowerMatchIndices();
    // The two lists are read separately, so they may not match during a membership change; the
    // caller asks again later.
    if (matches == null || matches.length != nodes.size()) {
      return List.of();
    }
    long last = lastIndex();
    return IntStream.range(0, matches.length)
        .mapToObj(
            i -> {
              String node = nodes.get(i).getId().getId().toStringUtf8();
              return new PartitionStatus.Follower(
                  node,
                  matches[i],
                  Math.max(0, last - matches[i]),
                  Optional.of(LinkRaftServerRpc.isInSync(server, groupId, node)));
            })
        .toList();
  }

  /** The time since a follower's last reply; empty if this replica is not its leader. */
  Optional<Duration> timeSinceLastReply(RaftPeerId follower) {
    return division().stream()
        .flatMap(d -> d.getInfo().getRoleInfoProto().getLeaderInfo().getFollowerInfoList().stream())
        .filter(node -> node.getId().getId().equals(follower.toByteString()))
        .map(node -> Duration.ofMillis(node.getLastRpcElapsedTimeMs()))
        .findFirst();
  }

  /** The index of the last entry in the local log. */
  private long lastIndex() {
    return readLogIndex(log -> log.getNextIndex() - 1);
  }

  /** The index of the last entry that a quorum has, as far as this node knows. */
  long committedIndex() {
    return readLogIndex(RaftLog::getLastCommittedIndex);
  }

  private long readLogIndex(ToLongFunction<RaftLog> index) {
    try {
      return division().map(RaftServer.Division::getRaftLog).map(index::applyAsLong).orElse(0L);
    } catch (IllegalStateException e) {
      // The group, and with it its log, has just been created or is being closed.
      return 0;
    }
  }

  @Override
  public Optional<TermIndex> logEntryAt(long index) {
    return division().map(division -> division.getRaftLog().getTermIndex(index));
  }

  @Override
  public boolean isAlone() {
    Collection<RaftPeer> all = allPeers();
    return all.size() == 1 && all.iterator().next().getId().equals(server.getId());
  }

  /**
   * Records that the group is running; before that, it is not an error if the group cannot be
   * found.
   */
  void opened() {
    raftLog = division().map(RaftServer.Division::getRaftLog);
    division().ifPresent(RatisIdleThreads::reduce);
    if (!isAlone()) {
      division().ifPresent(LinkRaftServerRpc::postponeElectionUntilStart);
    }
    isOpen = true;
  }

  boolean isOpen() {
    return isOpen;
  }

  /** Why the replica is unhealthy; empty if it is healthy or still being opened. */
  Optional<String> unhealthyReason() {
    if (!isOpen) {
      return Optional.empty();
    }
    if (missingKey.isPresent()) {
      return Optional.of(partitionName + " waits, because " + missingKey.get().getMessage());
    }
    Optional<LifeCycle.State> state = lifeCycle();
    if (state.isEmpty()) {
      return Optional.of(partitionName + " is not there");
    }
    if (state.get().isClosingOrClosed()) {
      return Optional.of(partitionName + " has stopped on this node (" + state.get() + ")");
    }
    return stateMachine.isStuck()
        ? Optional.of(partitionName + " is reopened to install the snapshot that it has received")
        : Optional.empty();
  }

  /**
   * Whether the replica is fully closed, or stuck waiting for a snapshot installation, so that it
   * can be reopened.
   */
  boolean isClosed() {
    return stateMachine.isStuck()
        || lifeCycle().filter(state -> state == LifeCycle.State.CLOSED).isPresent();
  }

  /** The key for lack of which the replica has stopped. */
  Optional<Integer> missingKey() {
    return missingKey.map(MissingKeyException::key);
  }

  private Optional<LifeCycle.State> lifeCycle() {
    return division().map(division -> division.getInfo().getLifeCycleState());
  }

  long diskBytes() {
    return diskBytes;
  }

  /** Updates {@link #diskBytes}; only the log's files are read from the file system. */
  void measureDiskUsage() {
    try {
      long logBytes =
          RaftLogSegment.in(new ReplicaDirectory(directory.root()).current()).stream()
              .mapToLong(file -> file.path().toFile().length())
              .sum();
      diskBytes = logBytes + stateMachine.store().diskBytes();
    } catch (IOException | StoreException e) {
      log.debug("{}: cannot measure its size", partitionName, e);
    }
  }

  /** Syncs the state machine and deletes the whole log, even if replicas or shipments need it. */
  void truncateLog() {
    onTruncatingThread(true, () -> 0);
  }

  /** Syncs the state machine, and then does as {@link #releaseLog}. */
  void syncAndReleaseLog() {
    onTruncatingThread(true, listener::availableBytes);
  }

  /** Deletes the log that other replicas no longer need. */
  void releaseLog() {
    if (isReleaseQueued.compareAndSet(false, true)) {
      onTruncatingThread(false, listener::availableBytes);
    }
  }

  @Override
  public void applied(int bytes) {
    listener.applied(bytes);
    if (bytesSinceSync.addAndGet(bytes) >= syncAfterBytes
        && isSyncQueued.compareAndSet(false, true)) {
      onTruncatingThread(true, listener::availableBytes);
    }
  }

  private void onTruncatingThread(boolean syncsFirst, LongSupplier availableBytes) {
    try {
      truncationExecutor.execute(() -> truncate(syncsFirst, availableBytes));
    } catch (RejectedExecutionException e) {
      log.debug("{}: the node is stopping", partitionName, e);
    }
  }

  private void truncate(boolean syncsFirst, LongSupplier availableBytes) {
    try {
      if (syncsFirst) {
        bytesSinceSync.set(0);
        isSyncQueued.set(false);
        stateMachine.sync();
      } else {
        isReleaseQueued.set(false);
      }
      Optional<RaftServer.Division> division =
          division().filter(d -> d.getStateMachine() == stateMachine);
      if (isOpen && division.isPresent()) {
        truncator.truncate(division.get(), availableBytes);
      }
    } catch (ClosedReplicaException e) {
      log.debug("{} is closing", partitionName, e);
    } catch (IOException | RuntimeException e) {
      if (lifeCycle().filter(state -> !state.isClosingOrClosed()).isPresent()) {
        log.warn(
            "{}: cannot truncate the Raft log, it keeps growing: {}", partitionName, e.toString());
      }
    }
  }

  @Override
  public void splitting(SplitEntry split, ReplicaStore store, TermIndex position)
      throws IOException {
    listener.splitting(split, store, position);
  }

  @Override
  public void missedSplits(int oldEpoch, int newEpoch) {
    listener.missedSplits(oldEpoch, newEpoch);
  }

  @Override
  public void hasEpoch(int partitions) throws IOException {
    listener.hasEpoch(partitions);
  }

  @Override
  public void onLeader(long term) {
    isLeader = true;
    leaderKnown.complete(null);
    listener.onLeader(this, term);
  }

  @Override
  public void onFollower(Optional<String> leader) {
    isLeader = false;
    if (leader.isPresent()) {
      leaderKnown.complete(null);
    }
    listener.onFollower(this, leader);
  }

  @Override
  public List<RaftPeer> otherPeers() {
    return peers().stream().filter(peer -> !peer.getId().equals(server.getId())).toList();
  }

  @Override
  public boolean hasRoom() {
    return listener.hasRoom();
  }

  @Override
  public void damaged(String reason) {
    listener.damaged(this, reason);
  }

  @Override
  public void lacksKey(MissingKeyException cause) {
    missingKey = Optional.of(cause);
    leaderKnown.completeExceptionally(cause);
  }

  @Override
  public void logFailed(Throwable cause) {
    listener.logFailed(cause);
  }

  @Override
  public void onClosing() {
    truncator.close();
    raftLog.ifPresent(RatisLogWorkerStopper::stop);
  }

  @Override
  public String toString() {
    return partitionName;
  }
}
