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

  /** Looks without a leader after which it is taken to be so for long. */
  private static final int CHECKS_WITHOUT_LEADER = 3;

  /** A replica that is damaged later than so after it was fetched has new damage. */
  private static final Duration REFILL_SUCCESS_PERIOD = Duration.ofMinutes(10);

  /** How long the volumes of a damaged replica wait for a new replica on this node. */
  private static final Duration SALVAGE_EXPIRY = Duration.ofMinutes(15);

  private final StorePeer self;
  private final Clock clock;
  private final List<Partition> partitions;
  private final RaftMembershipManager membership;
  private final RaftRequestRouter routes;
  private final BlockingRaftClient clients;
  private final SnapshotTransferManager transfers;
  private final ExecutorService changing;
  private final ScheduledExecutorService thread;

  /** How many peers there are to be again in a group that this node has left. */
  private final Map<Partition, Integer> rejoining = new HashMap<>();

  /** Partitions that this node has no replica of, and shall not. */
  private final Set<Partition> elsewhere = new HashSet<>();

  /** When LevelDB alone was fetched anew: if that did not help, it would not again. */
  private final Map<Partition, Long> refilledNanos = new HashMap<>();

  private final Map<Partition, Integer> looksWithoutLeader = new HashMap<>();
  private final Map<Partition, Set<String>> told = new HashMap<>();

  /** What a leader says of its group. */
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
      RaftRequestRouter routes,
      BlockingRaftClient clients,
      SnapshotTransferManager transfers,
      ExecutorService changing,
      Clock clock,
      ScheduledExecutorService thread) {
    this.self = self;
    this.clock = clock;
    this.partitions = partitions;
    this.membership = membership;
    this.routes = routes;
    this.clients = clients;
    this.transfers = transfers;
    this.changing = changing;
    this.thread = thread;
  }

  void start() {
    var unused =
        thread.scheduleWithFixedDelay(
            this::look, INTERVAL.toMillis(), INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }

  /** Waits until a closed one does nothing any more. */
  void awaitClosed() {
    RaftServerCloser.await(thread);
  }

  private void look() {
    for (Partition partition : partitions) {
      try {
        if (isMissing(partition)) {
          new ReplicaDirectory(partition.directory().root())
              .expireSalvagedVolumes(clock.instant().minus(SALVAGE_EXPIRY));
        }
        if (partition.isDamaged()) {
          renew(partition, partition.unhealthyReason().orElse("its replica here is damaged"));
        } else if (rejoining.containsKey(partition)) {
          rejoin(partition);
        } else if (isMissing(partition) && !elsewhere.contains(partition)) {
          renewIfExpected(partition);
        }
      } catch (IOException | RuntimeException e) {
        if (thread.isShutdown()) {
          return;
        }
        tell(partition, "its local replica is not rebuilt yet: " + e);
      }
    }
  }

  /** One that is only closed, or cannot be opened for now, has its files. */
  private static boolean isMissing(Partition partition) {
    // In this order, since a split creates the directory before the wait for it ends.
    return !partition.awaitsSplit()
        && partition.replica().isEmpty()
        && !partition.directory().exists();
  }

  /** The disk was emptied, and the others count this node among the peers. */
  private void renewIfExpected(Partition partition) throws IOException {
    Optional<LeaderView> led = leader(partition);
    if (led.isPresent()) {
      if (led.get().has(self.node())) {
        renew(partition, "its replica here is gone");
      } else {
        elsewhere.add(partition);
      }
    }
  }

  private void renew(Partition partition, String because) throws IOException {
    Map<RaftPeerId, RaftPeer> others = others(partition);
    if (others.isEmpty()) {
      if (isNews(partition, because)) {
        log.error("{}: {}, and no other node is known that has it", partition, because);
      }
      return;
    }
    tell(
        partition,
        because
            + ": discarding the local replica and rebuilding it from "
            + String.join(", ", others.keySet().stream().map(RaftPeerId::toString).toList()));
    Optional<LeaderView> led = leader(partition);
    if (led.isPresent() || partition.leads()) {
      List<RaftPeer> rest =
          led.map(l -> l.without(self.node())).orElseGet(() -> otherPeers(partition));
      if (!canGoOnWithoutThisOne(partition, rest)) {
        tell(partition, "its local replica will be rebuilt when more peers answer");
        return;
      }
    }
    if (partition.leads()) {
      // The others elect one of theirs.
      inTurn(() -> membership.close(partition));
    } else if (led.isEmpty()) {
      refill(partition, others);
    } else {
      looksWithoutLeader.remove(partition);
      int peers = led.get().peers().size();
      if (led.get().has(self.node())) {
        setPeers(partition, led.get(), led.get().without(self.node()));
        rejoining.put(partition, peers);
      }
      inTurn(() -> membership.removeReplica(partition, true));
      if (rejoining.containsKey(partition)) {
        rejoin(partition);
      }
    }
  }

  /**
   * A damaged replica still counts: it is better than none while too many others are away. In a
   * group of two the other one is enough, see {@link #refill}.
   */
  private boolean canGoOnWithoutThisOne(Partition partition, List<RaftPeer> rest) {
    long living = rest.stream().filter(peer -> info(partition, peer).isPresent()).count();
    return living >= Math.min(rest.size(), (rest.size() + 1) / 2 + 1);
  }

  /**
   * Nobody leads, as when the other of two cannot without this one. If the log here is well, only
   * LevelDB is thrown away: the vote and what was confirmed are still there.
   */
  private void refill(Partition partition, Map<RaftPeerId, RaftPeer> others) throws IOException {
    int looks = looksWithoutLeader.merge(partition, 1, Integer::sum);
    if (partition.replica().isPresent()) {
      inTurn(() -> membership.close(partition));
      return;
    }
    if (looks < CHECKS_WITHOUT_LEADER || !partition.directory().exists()) {
      tell(partition, "its local replica is waiting to be rebuilt: the partition has no leader");
      return;
    }
    for (RaftPeer other : others.values()) {
      if (info(partition, other).isPresent() && isWorthRefilling(partition)) {
        fetch(partition, other);
        refilledNanos.put(partition, System.nanoTime());
        inTurn(() -> membership.reopen(partition));
        looksWithoutLeader.remove(partition);
        told.remove(partition);
        log.info("{}: rebuilding the local replica from {}", partition, other);
        return;
      }
    }
    tell(partition, "its local replica is waiting to be rebuilt: the partition has no leader");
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
                () -> scratch)) {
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
    Long last = refilledNanos.get(partition);
    return last == null || System.nanoTime() - last > REFILL_SUCCESS_PERIOD.toNanos();
  }

  private void rejoin(Partition partition) throws IOException {
    Optional<LeaderView> led = leader(partition);
    if (led.isEmpty()) {
      return;
    }
    List<RaftPeer> peers = new ArrayList<>(led.get().peers());
    if (!led.get().has(self.node()) && peers.size() < rejoining.get(partition)) {
      inTurn(
          () -> {
            if (partition.replica().isEmpty()) {
              // What an addition that failed may have left.
              membership.removeReplica(partition, true);
            }
            membership.addReplica(partition);
          });
      // Ratis hands no lead to a peer of a lower priority than others have.
      int priority = peers.get(0).getPriority();
      peers.add(RaftPeer.newBuilder(self.toRaft()).setPriority(priority).build());
      try {
        setPeers(partition, led.get(), peers);
      } catch (IOException e) {
        // It takes as long as there is much to fetch: the next look sees whether it is done.
        log.debug("{}: the local replica has not rejoined yet", partition, e);
        return;
      }
    }
    rejoining.remove(partition);
    told.remove(partition);
    log.info("{}: the local replica is rebuilt", partition);
  }

  private void setPeers(Partition partition, LeaderView led, List<RaftPeer> peers)
      throws IOException {
    clients.setPeers(partition.id(), led.leader(), led.peers(), peers);
  }

  private Optional<LeaderView> leader(Partition partition) {
    Map<RaftPeerId, RaftPeer> others = others(partition);
    for (RaftPeer other : others.values()) {
      Optional<GroupInfoReply> info = info(partition, other);
      if (info.filter(i -> i.getRoleInfoProto().getRole() == RaftProtos.RaftPeerRole.LEADER)
          .isPresent()) {
        return Optional.of(new LeaderView(other, peers(info.get())));
      }
    }
    return Optional.empty();
  }

  /** Empty: it does not answer, or has no replica. */
  private Optional<GroupInfoReply> info(Partition partition, RaftPeer peer) {
    try {
      return Optional.of(clients.info(partition.id(), peer));
    } catch (IOException e) {
      log.debug("{}: no status from {}", partition, peer, e);
      return Optional.empty();
    }
  }

  /** While peers change, those before and those after. */
  private static List<RaftPeer> peers(GroupInfoReply info) {
    return List.copyOf(info.getGroup().getPeers());
  }

  /** All other nodes that may have replicas: those in its configuration, and those known. */
  private Map<RaftPeerId, RaftPeer> others(Partition partition) {
    Map<RaftPeerId, RaftPeer> others = new LinkedHashMap<>();
    routes.nodes().forEach(peer -> others.put(peer.getId(), peer));
    partition.directory().raftPeers().forEach(peer -> others.put(peer.getId(), peer));
    partition
        .replica()
        .ifPresent(replica -> replica.allPeers().forEach(p -> others.put(p.getId(), p)));
    others.remove(RaftPeerId.valueOf(self.node()));
    return others;
  }

  /** Those of the group as it is configured here. */
  private List<RaftPeer> otherPeers(Partition partition) {
    return partition.replica().stream()
        .flatMap(replica -> replica.allPeers().stream())
        .filter(peer -> !peer.getId().equals(RaftPeerId.valueOf(self.node())))
        .toList();
  }

  private interface Change {
    void run() throws IOException;
  }

  /** Runs on the thread that changes groups, and waits. */
  private void inTurn(Change change) throws IOException {
    if (thread.isShutdown()) {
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
              changing)
          .join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
    }
  }

  private void tell(Partition partition, String what) {
    if (isNews(partition, what)) {
      log.warn("{}: {}", partition, what);
    }
  }

  /** Once, until the replica is renewed. */
  private boolean isNews(Partition partition, String what) {
    return told.computeIfAbsent(partition, p -> new HashSet<>()).add(what);
  }
}
