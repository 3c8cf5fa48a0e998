package dev.staffetta.store.replica;

import dev.staffetta.async.Stages;
import dev.staffetta.model.Refusal;
import dev.staffetta.store.api.StoreException;
import dev.staffetta.store.api.StorePeer;
import dev.staffetta.store.disk.DamagedReplicaException;
import dev.staffetta.store.disk.RaftGroupDirectory;
import dev.staffetta.store.disk.ReplicaDirectory;
import dev.staffetta.store.link.LinkRaftServerRpc;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupManagementRequest;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.protocol.exceptions.ReconfigurationInProgressException;
import org.apache.ratis.protocol.exceptions.SetConfigurationException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens, creates and removes this node's Raft groups, and changes their membership.
 *
 * <p>The group's own configuration, in its log, says which nodes have replicas. A new member's
 * group starts empty and without peers: it neither starts elections nor votes until the leader,
 * told to add it, has sent it all the data.
 */
final class RaftMembershipManager {
  private static final Logger log = LoggerFactory.getLogger(RaftMembershipManager.class);

  /** While a lead is handed over, which takes some 100 ms, the leader refuses writes. */
  private static final long TRANSFER_MILLIS = 1_500;

  /** In Ratis' word on a failed transfer: that it is still pending, and always will be. */
  private static final List<String> STUCK_TRANSFER_MESSAGES =
      List.of("COMPLETED_EXCEPTIONALLY", "NULL_LOG_APPENDER", "NULL_FOLLOWER");

  private final RaftServer server;
  private final StorePeer self;
  private final Duration timeout;
  private final ClientId client = ClientId.randomId();
  private final AtomicLong lastCall = new AtomicLong();

  RaftMembershipManager(RaftServer server, StorePeer self, Duration timeout) {
    this.server = server;
    this.self = self;
    this.timeout = timeout;
  }

  /**
   * Opens a group that is on the disk. Ratis reads the peers from there too, but briefly falls back
   * on those given here during each snapshot notification. If they were none, an election timeout
   * at that moment would close the replica.
   */
  CompletableFuture<Void> open(Partition partition) {
    return add(partition, partition.directory().raftPeers(), false);
  }

  /** Makes a group that is not on the disk, with this node as its only peer. */
  CompletableFuture<Void> bootstrap(Partition partition) {
    return make(partition, List.of(self.toRaft()));
  }

  private CompletableFuture<Void> make(Partition partition, List<RaftPeer> peers) {
    return add(partition, peers, true);
  }

  private CompletableFuture<Void> add(Partition partition, List<RaftPeer> peers, boolean fresh) {
    return server
        .groupManagementAsync(
            GroupManagementRequest.newAdd(
                client,
                server.getId(),
                lastCall.incrementAndGet(),
                RaftGroup.valueOf(partition.id(), peers),
                fresh))
        .thenAccept(
            reply -> {
              requireSuccess(reply);
              partition.setUnhealthyReason(Optional.empty());
              partition.replica().ifPresent(Replica::opened);
            });
  }

  /**
   * Makes an empty replica that waits to be taken in. Blocks; of the thread that changes groups.
   */
  void addReplica(Partition partition) throws IOException {
    partition.excludeFromSplit();
    if (partition.unhealthyReason().isPresent()) {
      throw new StoreException(
          partition.unhealthyReason().get() + "; it must be removed before it can be added again");
    }
    if (partition.replica().isEmpty()) {
      try {
        // A split may have just created it.
        (partition.directory().exists() ? open(partition) : make(partition, List.of())).join();
      } catch (RuntimeException e) {
        partition.discard("its local replica could not be created");
        throw e;
      }
    }
  }

  /** Removes a replica and its files. Blocks; of the thread that changes groups. */
  void removeReplica(Partition partition, boolean isOut) throws IOException {
    RaftGroupDirectory directory = partition.directory();
    if (!isOut && isPeer(partition)) {
      throw new StoreException(
          server.getId() + " is among the peers of " + partition + ", set others first");
    }
    partition.excludeFromSplit();
    if (partition.isDamaged()) {
      try {
        new ReplicaDirectory(directory.root()).salvageVolumes();
      } catch (IOException | UnsupportedOperationException e) {
        log.warn(
            "{}: cannot keep its volumes, they will be fetched again: {}", partition, e.toString());
      }
    }
    directory.beginRemoval();
    partition.detach("its replica here is being removed");
    shut(partition, true);
    directory.remove();
    partition.setUnhealthyReason(Optional.empty());
    partition.setDamaged(false);
  }

  /** Opens a replica that has died anew. Blocks; of the thread that changes groups. */
  void reopen(Partition partition) {
    partition.detach("its replica here is being opened again");
    shut(partition, false);
    try {
      open(partition).join();
      partition.setDamaged(false);
    } catch (CompletionException e) {
      partition.discard("it cannot be opened");
      partition.setUnhealthyReason(
          Optional.of(partition + " cannot be opened again: " + Stages.cause(e).getMessage()));
      partition.setDamaged(DamagedReplicaException.indicatesDamage(e));
      throw e;
    }
  }

  /** Closes a group and leaves its files. Blocks; of the thread that changes groups. */
  void close(Partition partition) {
    partition.detach("its local replica is being rebuilt");
    shut(partition, false);
  }

  private void shut(Partition partition, boolean delete) {
    if (runs(partition)) {
      RatisCacheEviction.stop(server, partition.id());
      requireSuccess(
          server
              .groupManagementAsync(
                  GroupManagementRequest.newRemove(
                      client,
                      server.getId(),
                      lastCall.incrementAndGet(),
                      partition.id(),
                      delete,
                      false))
              .join());
    }
  }

  private boolean runs(Partition partition) {
    for (RaftGroupId group : server.getGroupIds()) {
      if (group.equals(partition.id())) {
        return true;
      }
    }
    return false;
  }

  private boolean isPeer(Partition partition) {
    return partition
        .replica()
        .map(r -> r.allPeers().stream().anyMatch(p -> p.getId().equals(server.getId())))
        .orElseGet(() -> partition.directory().peers().contains(server.getId().toString()));
  }

  /** Makes these the peers of a partition that this node leads. */
  CompletableFuture<Void> setPeers(Partition partition, List<StorePeer> peers) {
    if (!partition.leads()) {
      throw unavailable(partition, "another node leads it");
    }
    List<RaftPeer> now = partition.replica().map(Replica::peers).orElse(List.of());
    List<RaftPeer> wanted =
        peers.stream()
            .map(peer -> peer.node().equals(self.node()) ? self : peer)
            .map(StorePeer::toRaft)
            .toList();
    requireGood(partition, now, wanted);
    List<RaftPeer> noticed = hasMoved(now, wanted) ? otherwise(now, wanted) : wanted;
    return answered(
        partition,
        () ->
            server.setConfigurationAsync(
                new SetConfigurationRequest(
                    client,
                    server.getId(),
                    partition.id(),
                    lastCall.incrementAndGet(),
                    SetConfigurationRequest.Arguments.newBuilder()
                        .setServersInNewConf(noticed)
                        .build())));
  }

  private void requireGood(Partition partition, List<RaftPeer> now, List<RaftPeer> wanted) {
    Set<RaftPeerId> before = ids(now);
    Set<RaftPeerId> after = ids(wanted);
    if (after.size() != wanted.size()) {
      throw new StoreException("a node is named twice among the peers of " + partition);
    }
    if (!after.contains(server.getId())) {
      throw new StoreException(
          server.getId() + " leads " + partition + ": transfer its leadership before removing it");
    }
    if (wanted.size() > 1 && wanted.stream().map(StorePeer::of).anyMatch(p -> p.port() == 0)) {
      throw new StoreException("the Raft port of a node that has peers must be fixed, not 0");
    }
    long newcomers = after.stream().filter(id -> !before.contains(id)).count();
    long remaining = after.size() - newcomers;
    boolean firstSecond = before.size() == 1 && after.size() == 2 && newcomers == 1;
    if (newcomers >= remaining && !firstSecond) {
      throw new StoreException(
          "from "
              + before
              + " to "
              + after
              + " changes a majority of the peers of "
              + partition
              + " at once: go in smaller steps");
    }
  }

  /** Whether they are the same nodes, and one is not where it was. */
  private static boolean hasMoved(List<RaftPeer> now, List<RaftPeer> wanted) {
    return ids(now).equals(ids(wanted))
        && !now.stream()
            .map(StorePeer::of)
            .collect(Collectors.toSet())
            .equals(wanted.stream().map(StorePeer::of).collect(Collectors.toSet()));
  }

  /**
   * Ratis sees no difference in an address, but in a priority. All peers always have the same one,
   * so which it is says nothing.
   */
  private static List<RaftPeer> otherwise(List<RaftPeer> now, List<RaftPeer> wanted) {
    int priority = 1 - now.get(0).getPriority();
    return wanted.stream()
        .map(peer -> RaftPeer.newBuilder(peer).setPriority(priority).build())
        .toList();
  }

  private static Set<RaftPeerId> ids(List<RaftPeer> peers) {
    return peers.stream().map(RaftPeer::getId).collect(Collectors.toSet());
  }

  /** Where a lone replica is, if it is not where its configuration says. */
  Optional<CompletableFuture<Void>> updateOwnAddress(Partition partition) {
    return partition
        .replica()
        .filter(Replica::isAlone)
        .filter(replica -> hasMoved(replica.peers(), List.of(self.toRaft())))
        .map(replica -> setPeers(partition, List.of(self)));
  }

  /** Has another peer lead a partition that this node leads. */
  CompletableFuture<Void> transferLeadership(Partition partition, String node) {
    RaftPeerId target = RaftPeerId.valueOf(node);
    if (target.equals(server.getId())) {
      return partition.leads()
          ? CompletableFuture.completedFuture(null)
          : CompletableFuture.failedFuture(
              unavailable(partition, "only its leader can hand it over"));
    }
    if (!ids(partition.replica().map(Replica::peers).orElse(List.of())).contains(target)) {
      throw new StoreException(node + " has no replica of " + partition);
    }
    // While a leader tries to hand its partition to a dead node it takes no writes, and then it has
    // to step down.
    Optional<Duration> silence =
        partition.replica().flatMap(replica -> replica.timeSinceLastReply(target));
    if (silence.filter(so -> so.compareTo(electionTimeout()) > 0).isPresent()) {
      return CompletableFuture.failedFuture(
          unavailable(
              partition, node + " has not answered for " + silence.get().toMillis() + " ms"));
    }
    // It takes no writes either until the other has its whole log.
    var unused = LinkRaftServerRpc.suspendBatching(server, partition.id());
    return answered(partition, () -> handOver(partition, Optional.of(target)))
        .whenComplete((done, failure) -> endIfStuck(partition, Optional.ofNullable(failure)));
  }

  /** A follower that lives answers twice in this time. */
  private Duration electionTimeout() {
    return Duration.ofMillis(
        RaftServerConfigKeys.Rpc.timeoutMin(server.getProperties()).toLong(TimeUnit.MILLISECONDS));
  }

  /** To that node, or, empty, to whoever is elected. */
  private CompletableFuture<RaftClientReply> handOver(
      Partition partition, Optional<RaftPeerId> target) throws IOException {
    return server.transferLeadershipAsync(
        new TransferLeadershipRequest(
            client,
            server.getId(),
            partition.id(),
            lastCall.incrementAndGet(),
            target.orElse(null),
            TRANSFER_MILLIS));
  }

  /**
   * Ratis does not end a transfer that fails at its very beginning, because the node it should go
   * to has just died: from then on the leader refuses all writes as one that steps down, and leads
   * on (seen for minutes; 3.2.0, {@code TransferLeadership.start}). The next election ends it.
   */
  private void endIfStuck(Partition partition, Optional<Throwable> failure) {
    String why = failure.map(f -> String.valueOf(Stages.cause(f).getMessage())).orElse("");
    if (STUCK_TRANSFER_MESSAGES.stream().anyMatch(why::contains)) {
      log.warn("{} could not be handed over; its leader steps down: {}", partition, firstLine(why));
      var unused = answered(partition, () -> handOver(partition, Optional.empty()));
    }
  }

  private static String firstLine(String text) {
    return text.lines().findFirst().orElse("");
  }

  private interface AdminCall {
    CompletableFuture<RaftClientReply> reply() throws IOException;
  }

  private CompletableFuture<Void> answered(Partition partition, AdminCall asked) {
    CompletableFuture<RaftClientReply> reply;
    try {
      reply = asked.reply();
    } catch (IOException e) {
      reply = CompletableFuture.failedFuture(e);
    }
    return reply
        .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
        .handle(
            (answer, failure) -> {
              Throwable why = failure != null ? Stages.cause(failure) : answer.getException();
              if (why != null) {
                throw refusal(partition, why);
              }
              return null;
            });
  }

  private RuntimeException refusal(Partition partition, Throwable why) {
    if (why instanceof NotLeaderException) {
      return unavailable(partition, "another node leads it");
    }
    if (why instanceof ReconfigurationInProgressException) {
      return unavailable(partition, "its peers are being changed");
    }
    if (why instanceof SetConfigurationException) {
      return new StoreException(String.valueOf(why.getMessage()), why);
    }
    return unavailable(
        partition,
        why instanceof TimeoutException
            ? "not done within " + timeout.toSeconds() + " s, it may still be going on"
            : String.valueOf(why.getMessage()));
  }

  private static Refusal unavailable(Partition partition, String because) {
    return new Refusal(Refusal.Code.UNAVAILABLE, partition + " is not available: " + because);
  }

  private static void requireSuccess(RaftClientReply reply) {
    if (!reply.isSuccess()) {
      throw new StoreException(String.valueOf(reply.getException().getMessage()));
    }
  }
}
