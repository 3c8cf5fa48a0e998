package dev.staffetta.store.replica;

import dev.staffetta.config.StoreSettings;
import dev.staffetta.store.api.PartitionStatus;
import dev.staffetta.store.api.StoreException;
import dev.staffetta.store.disk.RaftGroupDirectory;
import dev.staffetta.store.disk.RaftLogSegment;
import dev.staffetta.store.disk.ReplicaDirectory;
import dev.staffetta.store.leveldb.ClosedReplicaException;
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
  /** Whom it passes on to what Raft tells it; called on Ratis' threads. */
  interface ReplicaListener {
    void onLeader(Replica replica, long term);

    void onFollower(Replica replica, Optional<String> leader);

    void damaged(Replica replica, String how);

    void logFailed(Throwable cause);

    boolean hasRoom();

    /** Free disk space above the mark at which new mail is refused. */
    long availableBytes();

    void applied(int bytes);

    void splitting(SplitEntry split, ReplicaStore store, TermIndex position) throws IOException;

    void hasEpoch(int partitions) throws IOException;

    /** How many partitions the cluster has. */
    int partitions();
  }

  private static final Logger log = LoggerFactory.getLogger(Replica.class);

  private final RaftServer server;
  private final RaftGroupId group;
  private final String name;
  private final long syncAfterBytes;
  private final Executor truncating;
  private final LogTruncator truncator;
  private final ReplicaListener owner;
  private final RaftGroupDirectory directory;
  private final PartitionStateMachine stateMachine;
  private final CompletableFuture<Void> settled = new CompletableFuture<>();
  private final AtomicLong bytesSinceSync = new AtomicLong();
  private final AtomicBoolean isSyncQueued = new AtomicBoolean();

  private volatile boolean isOpen;

  /** The log of the open group; Ratis finds no group that is being removed. */
  private volatile Optional<RaftLog> raftLog = Optional.empty();

  private volatile boolean leads;
  private volatile long diskBytes;

  Replica(
      RaftServer server,
      RaftGroupId group,
      RaftGroupDirectory directory,
      PartitionStateMachine.Setup setup,
      StoreSettings settings,
      Executor truncating,
      ReplicaListener owner) {
    this.server = server;
    this.group = group;
    this.name = directory.partition();
    this.syncAfterBytes = settings.raft().cutAfterBytes();
    this.truncating = truncating;
    this.owner = owner;
    this.directory = directory;
    this.stateMachine = new PartitionStateMachine(setup, this);
    this.truncator =
        new LogTruncator(settings, new ReplicaDirectory(directory.root()).current(), stateMachine);
  }

  PartitionStateMachine stateMachine() {
    return stateMachine;
  }

  boolean leads() {
    return leads;
  }

  /** Completes when it is known who leads. */
  CompletionStage<Void> whenLeaderKnown() {
    return settled;
  }

  Optional<RaftServer.Division> division() {
    try {
      return Optional.of(server.getDivision(group));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /** Those that have replicas, as the latest configuration in the log here says. */
  List<RaftPeer> peers() {
    return division()
        .map(division -> division.getRaftConf().getCurrentPeers())
        .map(List::copyOf)
        .orElse(List.of());
  }

  /** Who leads, as far as it is known here. */
  Optional<RaftPeer> leader() {
    return division()
        .map(division -> division.getInfo().getLeaderId())
        .flatMap(id -> peers().stream().filter(peer -> peer.getId().equals(id)).findFirst());
  }

  /** Those too that had replicas before a change which is not through yet. */
  Collection<RaftPeer> allPeers() {
    return division().map(division -> division.getRaftConf().getAllPeers()).orElse(List.of());
  }

  /** How far the others are; empty if this one does not lead. */
  List<PartitionStatus.Follower> followers() {
    Optional<RaftServer.Division> division = division();
    if (division.isEmpty() || !leads) {
      return List.of();
    }
    DivisionInfo info = division.get().getInfo();
    List<RaftProtos.ServerRpcProto> nodes =
        info.getRoleInfoProto().getLeaderInfo().getFollowerInfoList();
    long[] matches = info.getFollowerMatchIndices();
    // Asked one after the other: while peers come or go they may not fit, and it is asked again.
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
                  Optional.of(LinkRaftServerRpc.isInSync(server, group, node)));
            })
        .toList();
  }

  /** For how long a follower has answered nothing; empty if this one does not lead it. */
  Optional<Duration> timeSinceLastReply(RaftPeerId follower) {
    return division().stream()
        .flatMap(d -> d.getInfo().getRoleInfoProto().getLeaderInfo().getFollowerInfoList().stream())
        .filter(node -> node.getId().getId().equals(follower.toByteString()))
        .map(node -> Duration.ofMillis(node.getLastRpcElapsedTimeMs()))
        .findFirst();
  }

  /** Of the last entry in the log here. */
  private long lastIndex() {
    return ofLog(log -> log.getNextIndex() - 1);
  }

  /** Of the last entry that a majority has, as far as it is known here. */
  long committedIndex() {
    return ofLog(RaftLog::getLastCommittedIndex);
  }

  private long ofLog(ToLongFunction<RaftLog> index) {
    try {
      return division().map(RaftServer.Division::getRaftLog).map(index::applyAsLong).orElse(0L);
    } catch (IllegalStateException e) {
      // The group has just been made or is just being closed, and so is its log.
      return 0;
    }
  }

  /** Whether no other node has a replica, nor is about to get or lose one. */
  boolean isAlone() {
    Collection<RaftPeer> all = allPeers();
    return all.size() == 1 && all.iterator().next().getId().equals(server.getId());
  }

  /** Its group runs; before that nothing is amiss when it cannot be found. */
  void opened() {
    raftLog = division().map(RaftServer.Division::getRaftLog);
    isOpen = true;
  }

  boolean isOpen() {
    return isOpen;
  }

  /** What is wrong with it; empty: it lives, or is being opened. */
  Optional<String> unhealthyReason() {
    if (!isOpen) {
      return Optional.empty();
    }
    Optional<LifeCycle.State> state = lifeCycle();
    if (state.isEmpty()) {
      return Optional.of(name + " is not there");
    }
    if (state.get().isClosingOrClosed()) {
      return Optional.of(name + " has died (" + state.get() + ")");
    }
    return stateMachine.isStuck()
        ? Optional.of(name + " was received but cannot be moved into place")
        : Optional.empty();
  }

  /** Whether it has died wholly, or only waits: then it can be opened again. */
  boolean isClosed() {
    return stateMachine.isStuck()
        || lifeCycle().filter(state -> state == LifeCycle.State.CLOSED).isPresent();
  }

  private Optional<LifeCycle.State> lifeCycle() {
    return division().map(division -> division.getInfo().getLifeCycleState());
  }

  long diskBytes() {
    return diskBytes;
  }

  /** Updates {@link #diskBytes}; only the files of the log are looked at. */
  void measureDiskUsage() {
    try {
      long logBytes =
          RaftLogSegment.in(new ReplicaDirectory(directory.root()).current()).stream()
              .mapToLong(file -> file.path().toFile().length())
              .sum();
      diskBytes = logBytes + stateMachine.store().diskBytes();
    } catch (IOException | StoreException e) {
      log.debug("{}: cannot measure its size", name, e);
    }
  }

  /** Syncs the state machine and deletes the whole log, whoever still needs it. */
  void truncateLog() {
    onTruncatingThread(true, () -> 0);
  }

  /** Deletes the log that other replicas no longer need. */
  void releaseLog() {
    onTruncatingThread(false, owner::availableBytes);
  }

  @Override
  public void applied(int bytes) {
    owner.applied(bytes);
    if (bytesSinceSync.addAndGet(bytes) >= syncAfterBytes
        && isSyncQueued.compareAndSet(false, true)) {
      onTruncatingThread(true, owner::availableBytes);
    }
  }

  private void onTruncatingThread(boolean syncs, LongSupplier availableBytes) {
    try {
      truncating.execute(() -> truncate(syncs, availableBytes));
    } catch (RejectedExecutionException e) {
      log.debug("{}: the node is stopping", name, e);
    }
  }

  private void truncate(boolean syncs, LongSupplier availableBytes) {
    try {
      if (syncs) {
        bytesSinceSync.set(0);
        isSyncQueued.set(false);
        stateMachine.sync();
      }
      Optional<RaftServer.Division> division =
          division().filter(d -> d.getStateMachine() == stateMachine);
      if (isOpen && division.isPresent()) {
        truncator.truncate(division.get(), availableBytes.getAsLong(), owner.partitions());
      }
    } catch (ClosedReplicaException e) {
      log.debug("{} is closing", name, e);
    } catch (IOException | RuntimeException e) {
      if (lifeCycle().filter(state -> !state.isClosingOrClosed()).isPresent()) {
        log.warn("{}: cannot truncate the Raft log, it keeps growing: {}", name, e.toString());
      }
    }
  }

  @Override
  public void splitting(SplitEntry split, ReplicaStore store, TermIndex position)
      throws IOException {
    owner.splitting(split, store, position);
  }

  @Override
  public void hasEpoch(int partitions) throws IOException {
    owner.hasEpoch(partitions);
  }

  @Override
  public void onLeader(long term) {
    leads = true;
    settled.complete(null);
    owner.onLeader(this, term);
  }

  @Override
  public void onFollower(Optional<String> leader) {
    leads = false;
    if (leader.isPresent()) {
      settled.complete(null);
    }
    owner.onFollower(this, leader);
  }

  @Override
  public List<RaftPeer> otherPeers() {
    return peers().stream().filter(peer -> !peer.getId().equals(server.getId())).toList();
  }

  @Override
  public boolean hasRoom() {
    return owner.hasRoom();
  }

  @Override
  public void damaged(String how) {
    owner.damaged(this, how);
  }

  @Override
  public void logFailed(Throwable cause) {
    owner.logFailed(cause);
  }

  @Override
  public void onClosing() {
    raftLog.ifPresent(RatisLogWorkerStopper::stop);
  }

  @Override
  public String toString() {
    return name;
  }
}
