package dev.staffetta.store.replica;

import dev.staffetta.store.api.StorePeer;
import dev.staffetta.store.disk.ReplicaDirectory;
import dev.staffetta.store.leader.RaftRequestRouter;
import dev.staffetta.store.snapshot.BlockingRaftClient;
import dev.staffetta.store.snapshot.SnapshotReceiver;
import dev.staffetta.store.snapshot.SnapshotTransferManager;
import dev.staffetta.store.volume.ChunkSource;
import dev.staffetta.store.volume.ReplicaStore;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos;
import org.apache.ratis.protocol.GroupInfoReply;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Discards a replica that is corrupt or was wiped, and fetches it again.
 *
 * <p>Such a replica may have lost its votes and acknowledgements, so an empty one must not continue
 * under its identity: it could acknowledge two leaders, or elect one that lacks entries it had
 * acknowledged. It first leaves the group, which needs a leader and a quorum without it, and then
 * joins as a new member that counts only once it has caught up. In a group of two that needs both
 * members; there, a replica whose log is intact keeps the log and its vote, and fetches only the
 * rest.
 *
 * <p>Checks every few seconds on its own thread. Each check continues from the state it finds, so
 * after a crash at any point the next one completes the work.
 */
final class ReplicaRebuilder implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(ReplicaRebuilder.class);

  private static final Duration INTERVAL = Duration.ofSeconds(2);

  /**
   * The number of checks without a leader after which the partition is assumed to stay leaderless.
   */
  private static final int CHECKS_WITHOUT_LEADER = 3;

  /** Damage found later than this after a refill counts as new damage. */
  private static final Duration REFILL_SUCCESS_PERIOD = Duration.ofMinutes(10);

  /** How long the salvaged volumes are kept for a new replica on this node. */
  private static final Duration SALVAGE_EXPIRY = Duration.ofMinutes(15);

  /**
   * Most partitions of a large cluster are elsewhere, so their files are checked once in this many
   * rounds.
   */
  private static final int SALVAGE_CHECK_ROUNDS = 150;

  private final StorePeer self;
  private final Clock clock;
  private final List<Partition> partitions;
  private final RaftMembershipManager membership;
  private final RaftRequestRouter router;
  private final BlockingRaftClient raftClient;
  private final SnapshotTransferManager transfers;
  private final ExecutorService groupChangeExecutor;
  private final ScheduledExecutorService scheduler;

  /**
   * For each group that this node has left in order to rejoin it, the number of peers to restore.
   */
  private final Map<Partition, Integer> peerCountsToRestore = new HashMap<>();

  /** Partitions of which this node has no replica, and is not meant to have one. */
  private final Set<Partition> unassignedPartitions = new HashSet<>();

  private long rounds;

  /**
   * When a refill was last done or refused, per partition; if that did not help, repeating it would
   * not either.
   */
  private final Map<Partition, Long> lastRefillNanos = new HashMap<>();

  private final Map<Partition, Integer> checksWithoutLeader = new HashMap<>();
  private final Map<Partition, Set<String>> loggedMessages = new HashMap<>();

  /** A group's leader and peers, as the leader reports them. */
  private record LeaderView(RaftPeer leader, List<RaftPeer> peers) {
    boolean has(String node) {
      return peers.stream().anyMatch(peer -> peer.getId().toString().equals(node));
    }

    List<RaftPeer> without(String node) {
      return peers.stream().filter(peer -> !peer.getId().toString().equals(node)).toList();
    }
  }

  ReplicaRebuilder(
      StorePeer self,
      List<Partition> partitions,
      RaftMembershipManager membership,
      RaftRequestRouter router,
      BlockingRaftClient raftClient,
      SnapshotTransferManager transfers,
      ExecutorService groupChangeExecutor,
      Clock clock,
      ScheduledExecutorService scheduler) {
    this.self = self;
    this.clock = clock;
    this.partitions = partitions;
    this.membership = membership;
    this.router = router;
    this.raftClient = raftClient;
    this.transfers = transfers;
    this.groupChangeExecutor = groupChangeExecutor;
    this.scheduler = scheduler;
  }

  void start() {
    var unused =
        scheduler.scheduleWithFixedDelay(
            this::checkAll, INTERVAL.toMillis(), INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
  }

  @Override
  public void close() {
    scheduler.shutdownNow();
  }

  /** Waits until the closed rebuilder's thread has stopped. */
  void awaitClosed() {
    RaftServerCloser.await(scheduler);
  }

  private void checkAll() {
    rounds++;
    for (Partition partition : partitions) {
      boolean isElsewhere =
          unassignedPartitions.contains(partition)
              && !partition.isDamaged()
              && !peerCountsToRestore.containsKey(partition);
      if (isElsewhere && (rounds + partition.number()) % SALVAGE_CHECK_ROUNDS != 0) {
        continue;
      }
      try {
        if (isMissing(partition)) {
          new ReplicaDirectory(partition.directory().root())
              .expireSalvagedVolumes(clock.instant().minus(SALVAGE_EXPIRY));
        }
        if (partition.isDamaged()) {
          rebuild(partition, partition.unhealthyReason().orElse("its replica here is damaged"));
        } else if (peerCountsToRestore.containsKey(partition)) {
          rejoin(partition);
        } else if (isMissing(partition) && !unassignedPartitions.contains(partition)) {
          rebuildIfStillPeer(partition);
        }
      } catch (IOException | RuntimeException e) {
        if (scheduler.isShutdown()) {
          return;
        }
        warnOnce(partition, "its local replica is not rebuilt yet: " + e);
      }
    }
  }

  /**
   * Whether the replica's files are gone; a replica that is only closed, or cannot be opened for
   * now, still has them.
   */
  private static boolean isMissing(Partition partition) {
    // Check in this order, since a split creates the directory before the wait for it ends.
    return !partition.awaitsSplit()
        && partition.replica().isEmpty()
        && !partition.directory().exists();
  }

  /**
   * Rebuilds a missing replica if the leader still counts this node among the peers, as after the
   * disk was wiped.
   */
  private void rebuildIfStillPeer(Partition partition) throws IOException {
    Optional<LeaderView> leaderView = leader(partition);
    if (leaderView.isPresent()) {
      if (leaderView.get().has(self.node())) {
        rebuild(partition, "its replica here is gone");
      } else {
        unassignedPartitions.add(partition);
      }
    }
  }

  private void rebuild(Partition partition, String reason) throws IOException {
    Map<RaftPeerId, RaftPeer> others = otherNodes(partition);
    if (others.isEmpty()) {
      if (isFirstOccurrence(partition, reason)) {
        log.error("{}: {}, and no other node is known that has it", partition, reason);
      }
      return;
    }
    warnOnce(
        partition,
        reason
            + ": discarding the local replica and rebuilding it from "
            + String.join(", ", others.keySet().stream().map(RaftPeerId::toString).toList()));
    Optional<LeaderView> leaderView = leader(partition);
    if (leaderView.isPresent() || partition.leads()) {
      List<RaftPeer> remainingPeers =
          leaderView.map(l -> l.without(self.node())).orElseGet(() -> otherPeers(partition));
      if (!hasQuorumWithoutThisNode(partition, remainingPeers)) {
        warnOnce(partition, "its local replica will be rebuilt when more peers answer");
        return;
      }
    }
    if (partition.leads()) {
      // Close the replica, so that the other peers elect a new leader.
      runOnGroupChangeThread(() -> membership.close(partition));
    } else if (leaderView.isEmpty()) {
      refill(partition, others);
    } else {
      checksWithoutLeader.remove(partition);
      int peers = leaderView.get().peers().size();
      if (leaderView.get().has(self.node())) {
        setPeers(partition, leaderView.get(), leaderView.get().without(self.node()));
        peerCountsToRestore.put(partition, peers);
      }
      runOnGroupChangeThread(
          () -> {
            // Placement may have added the new replica already, which now has the salvaged volumes.
            if (partition.isDamaged() || !partition.hasRunningReplica()) {
              membership.removeReplica(partition, true);
            }
          });
      if (peerCountsToRestore.containsKey(partition)) {
        rejoin(partition);
      }
    }
  }

  /**
   * Whether enough other peers respond to continue without this replica; while too many are down, a
   * damaged replica is better than none. In a group of two the other peer is enough, see {@link
   * #refill}.
   */
  private boolean hasQuorumWithoutThisNode(Partition partition, List<RaftPeer> remainingPeers) {
    long responding =
        remainingPeers.stream().filter(peer -> info(partition, peer).isPresent()).count();
    return responding >= Math.min(remainingPeers.size(), (remainingPeers.size() + 1) / 2 + 1);
  }

  /**
   * Rebuilds the replica when there is no leader, as when the other of two peers has no quorum
   * without this one. If the local log is intact, only LevelDB is discarded, so the vote and the
   * acknowledged entries are kept. Otherwise it waits for a leader, since the peer that answers may
   * lack entries that only this replica and an absent one have.
   */
  private void refill(Partition partition, Map<RaftPeerId, RaftPeer> others) throws IOException {
    int checks = checksWithoutLeader.merge(partition, 1, Integer::sum);
    if (partition.replica().isPresent()) {
      runOnGroupChangeThread(() -> membership.close(partition));
      return;
    }
    if (checks < CHECKS_WITHOUT_LEADER || !partition.directory().exists()) {
      warnOnce(
          partition, "its local replica is waiting to be rebuilt: the partition has no leader");
      return;
    }
    for (RaftPeer other : others.values()) {
      if (info(partition, other).isPresent() && isWorthRefilling(partition)) {
        if (!partition.directory().canVouchWithoutLevelDb(self.node())) {
          lastRefillNanos.put(partition, System.nanoTime());
          warnOnce(
              partition,
              "its local replica cannot vouch for all that it has acknowledged, so it does not vote."
                  + " Start the partition's other nodes; if they are lost, run 'staffetta recover'");
          return;
        }
        fetch(partition, other);
        lastRefillNanos.put(partition, System.nanoTime());
        runOnGroupChangeThread(() -> membership.reopen(partition));
        checksWithoutLeader.remove(partition);
        loggedMessages.remove(partition);
        log.info("{}: rebuilding the local replica from {}", partition, other);
        return;
      }
    }
    warnOnce(partition, "its local replica is waiting to be rebuilt: the partition has no leader");
  }

  /** Fetches the data that precedes the log of a closed replica. Blocks. */
  private void fetch(Partition partition, RaftPeer from) throws IOException {
    ReplicaDirectory files = new ReplicaDirectory(partition.directory().root());
    ReplicaStore.Options options = partition.options();
    long needed = files.firstLogIndex().orElse(0) - 1;
    ReplicaDirectory.delete(files.scratch());
    try (ReplicaStore scratch =
            ReplicaStore.open(
                files.scratch(), files.volumes(), options, ChunkSource.NONE, damage -> {});
        SnapshotReceiver receiver =
            new SnapshotReceiver(
                partition.toString(),
                partition.id(),
                transfers,
                options.levelDb(),
                () -> scratch,
                List::of)) {
      receiver.receive(files, from, needed).get();
      partition.directory().clearDamaged();
    } catch (ExecutionException e) {
      throw new IOException("it could not be fetched: " + e, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the node is stopping");
    }
  }

  private boolean isWorthRefilling(Partition partition) {
    Long last = lastRefillNanos.get(partition);
    return last == null || System.nanoTime() - last > REFILL_SUCCESS_PERIOD.toNanos();
  }

  private void rejoin(Partition partition) throws IOException {
    Optional<LeaderView> leaderView = leader(partition);
    if (leaderView.isEmpty()) {
      return;
    }
    List<RaftPeer> peers = new ArrayList<>(leaderView.get().peers());
    if (!leaderView.get().has(self.node()) && peers.size() < peerCountsToRestore.get(partition)) {
      runOnGroupChangeThread(
          () -> {
            if (partition.replica().isEmpty()) {
              // Remove what a failed addition may have left.
              membership.removeReplica(partition, true);
            }
            membership.addReplica(partition);
          });
      // Ratis does not transfer leadership to a peer whose priority is lower than the others'.
      int priority = peers.get(0).getPriority();
      peers.add(RaftPeer.newBuilder(self.toRaft()).setPriority(priority).build());
      try {
        setPeers(partition, leaderView.get(), peers);
      } catch (IOException e) {
        // Joining takes as long as the transfer does; the next check sees whether it is done.
        log.debug("{}: the local replica has not rejoined yet", partition, e);
        return;
      }
    }
    peerCountsToRestore.remove(partition);
    loggedMessages.remove(partition);
    log.info("{}: the local replica is rebuilt", partition);
  }

  private void setPeers(Partition partition, LeaderView leaderView, List<RaftPeer> peers)
      throws IOException {
    raftClient.setPeers(partition.id(), leaderView.leader(), leaderView.peers(), peers);
  }

  private Optional<LeaderView> leader(Partition partition) {
    Map<RaftPeerId, RaftPeer> others = otherNodes(partition);
    for (RaftPeer other : others.values()) {
      Optional<GroupInfoReply> info = info(partition, other);
      if (info.filter(i -> i.getRoleInfoProto().getRole() == RaftProtos.RaftPeerRole.LEADER)
          .isPresent()) {
        return Optional.of(new LeaderView(other, peers(info.get())));
      }
    }
    return Optional.empty();
  }

  /** A peer's view of the group; empty if it does not answer, or has no replica. */
  private Optional<GroupInfoReply> info(Partition partition, RaftPeer peer) {
    try {
      return Optional.of(raftClient.info(partition.id(), peer));
    } catch (IOException e) {
      log.debug("{}: no status from {}", partition, peer, e);
      return Optional.empty();
    }
  }

  /** The group's peers; during a membership change, both the old and the new ones. */
  private static List<RaftPeer> peers(GroupInfoReply info) {
    return List.copyOf(info.getGroup().getPeers());
  }

  /**
   * All other nodes that may have replicas: those in the local configuration, and all known nodes.
   */
  private Map<RaftPeerId, RaftPeer> otherNodes(Partition partition) {
    Map<RaftPeerId, RaftPeer> others = new LinkedHashMap<>();
    router.likelyLeader(partition.number()).ifPresent(peer -> others.put(peer.getId(), peer));
    router.nodes().forEach(peer -> others.put(peer.getId(), peer));
    partition.directory().raftPeers().forEach(peer -> others.put(peer.getId(), peer));
    partition
        .replica()
        .ifPresent(replica -> replica.allPeers().forEach(p -> others.put(p.getId(), p)));
    others.remove(RaftPeerId.valueOf(self.node()));
    return others;
  }

  /** The other peers in the local replica's configuration. */
  private List<RaftPeer> otherPeers(Partition partition) {
    return partition.replica().stream()
        .flatMap(replica -> replica.allPeers().stream())
        .filter(peer -> !peer.getId().equals(RaftPeerId.valueOf(self.node())))
        .toList();
  }

  private interface Change {
    void run() throws IOException;
  }

  /** Runs a change on the group-change thread, and waits for it. */
  private void runOnGroupChangeThread(Change change) throws IOException {
    if (scheduler.isShutdown()) {
      throw new IOException("the store is closed");
    }
    try {
      CompletableFuture.runAsync(
              () -> {
                try {
                  change.run();
                } catch (IOException e) {
                  throw new CompletionException(e);
                }
              },
              groupChangeExecutor)
          .join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
    }
  }

  private void warnOnce(Partition partition, String message) {
    if (isFirstOccurrence(partition, message)) {
      log.warn("{}: {}", partition, message);
    }
  }

  /**
   * Whether a message is new for a partition; each is logged only once until the replica is
   * rebuilt.
   */
  private boolean isFirstOccurrence(Partition partition, String message) {
    return loggedMessages.computeIfAbsent(partition, p -> new HashSet<>()).add(message);
  }
}
