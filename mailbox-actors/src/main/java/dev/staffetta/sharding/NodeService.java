package dev.staffetta.sharding;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.Streams;
import dev.staffetta.async.Stages;
import dev.staffetta.membership.ClusterMembership;
import dev.staffetta.model.Refusal;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.RootActorPath;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.ClusterEvent;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.UniqueAddress;
import org.apache.pekko.cluster.typed.Cluster;

/**
 * A stateless service that runs on every node, and is called on the one that leads a partition.
 * Unlike an entity, it needs no shard and no start. Thread-safe.
 */
public final class NodeService<M extends EntityMessage> {
  private static final Duration RESOLVE_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration REACHABILITY_INTERVAL = Duration.ofMillis(500);
  private static final int MAX_CACHED_NODES = 1024;

  private final String name;
  private final ActorSystem<?> system;
  private final ClusterMembership membership;
  private final PartitionLeaderRegistry leaders;
  private final InFlightRequestTracker inFlight;
  private final Cache<Route, ActorRef<M>> actors =
      CacheBuilder.newBuilder().maximumSize(MAX_CACHED_NODES).build();

  /** The node that last answered {@link #askSurvivor}, by partition. */
  private final Map<Integer, UniqueAddress> survivors = new ConcurrentHashMap<>();

  /** An actor reference is valid only between these two incarnations. */
  private record Route(UniqueAddress from, UniqueAddress to) {}

  /**
   * Starts the service on this node.
   *
   * @param handler must not block or throw
   */
  public NodeService(ActorSystem<?> system, String name, Consumer<M> handler) {
    this.name = name;
    this.system = system;
    this.membership = ClusterMembership.of(system);
    this.leaders = PartitionLeaderRegistry.of(system);
    this.inFlight = new InFlightRequestTracker(leaders, membership);
    membership.onEnd(actors::invalidateAll);
    membership.runInEach(
        member ->
            member.systemActorOf(
                Behaviors.<M>receiveMessage(
                    request -> {
                      handler.accept(request);
                      return Behaviors.same();
                    }),
                name,
                Props.empty()));
  }

  /** Sends a request once. Fails as soon as its node is unreachable or no longer the leader. */
  public <R> CompletionStage<EntityReply<R>> ask(
      int partition, Function<ActorRef<EntityReply<R>>, M> request, Duration timeout) {
    Optional<UniqueAddress> leader = reachableLeader(partition);
    if (leader.isEmpty()) {
      return CompletableFuture.failedStage(noLeader(partition));
    }
    CompletableFuture<EntityReply<R>> reply =
        inFlight
            .failOnLeaderChange(() -> partition, send(leader.get(), request, timeout))
            .toCompletableFuture();
    Cancellable watch =
        system
            .scheduler()
            .scheduleWithFixedDelay(
                REACHABILITY_INTERVAL,
                REACHABILITY_INTERVAL,
                () -> {
                  if (!reachableLeader(partition).equals(leader)) {
                    reply.completeExceptionally(noLeader(partition));
                  }
                },
                system.executionContext());
    return reply.whenComplete((answer, failure) -> watch.cancel());
  }

  /**
   * Sends a request about a partition without a leader to the node that answered the last one, or
   * else to all nodes. The first reply that is not a refusal wins.
   *
   * @return fails with {@link Refusal.Code#UNAVAILABLE} if there is none
   */
  public <R> CompletionStage<R> askSurvivor(
      int partition, Function<ActorRef<EntityReply<R>>, M> request, Duration timeout) {
    ClusterEvent.CurrentClusterState cluster = membership.state();
    List<UniqueAddress> nodes =
        Streams.stream(cluster.getMembers())
            .filter(member -> !cluster.getUnreachable().contains(member))
            .map(Member::uniqueAddress)
            .toList();
    UniqueAddress last = survivors.get(partition);
    return firstValue(
            partition, nodes.stream().filter(node -> node.equals(last)).toList(), request, timeout)
        .exceptionallyCompose(refused -> firstValue(partition, nodes, request, timeout));
  }

  private <R> CompletionStage<R> firstValue(
      int partition,
      List<UniqueAddress> nodes,
      Function<ActorRef<EntityReply<R>>, M> request,
      Duration timeout) {
    CompletableFuture<R> first = new CompletableFuture<>();
    Stages.map(
            nodes,
            node ->
                send(node, request, timeout)
                    .thenApply(EntityReply::orElseThrow)
                    .thenAccept(
                        value -> {
                          survivors.put(partition, node);
                          first.complete(value);
                        }))
        .whenComplete(
            (all, failure) ->
                first.completeExceptionally(
                    new Refusal(
                        Refusal.Code.UNAVAILABLE,
                        "partition " + partition + " has no quorum, and no replica can answer")));
    return first;
  }

  private <R> CompletionStage<EntityReply<R>> send(
      UniqueAddress node, Function<ActorRef<EntityReply<R>>, M> request, Duration timeout) {
    return membership.call(
        member ->
            resolve(member, node)
                .thenCompose(
                    actor ->
                        AskPattern.<M, EntityReply<R>>ask(
                                actor, request::apply, timeout, member.scheduler())
                            // By default the stage would continue on the common pool.
                            .thenApplyAsync(answer -> answer, Runnable::run)));
  }

  private Optional<UniqueAddress> reachableLeader(int partition) {
    ClusterEvent.CurrentClusterState cluster = membership.state();
    return leaders
        .likelyLeader(partition)
        .flatMap(node -> NodeNames.member(cluster, node))
        .filter(member -> !cluster.getUnreachable().contains(member))
        .map(Member::uniqueAddress);
  }

  private CompletionStage<ActorRef<M>> resolve(ActorSystem<?> member, UniqueAddress node) {
    Route route = new Route(Cluster.get(member).selfMember().uniqueAddress(), node);
    ActorRef<M> known = actors.getIfPresent(route);
    if (known != null) {
      return CompletableFuture.completedStage(known);
    }
    return Adapter.toClassic(member)
        .actorSelection(new RootActorPath(node.address(), "/").child("system").child(name))
        .resolveOne(RESOLVE_TIMEOUT)
        .thenApply(
            found -> {
              ActorRef<M> actor = Adapter.toTyped(found);
              actors.put(route, actor);
              return actor;
            });
  }

  private static Refusal noLeader(int partition) {
    return new Refusal(
        Refusal.Code.UNAVAILABLE, "the leader of partition " + partition + " is unreachable");
  }
}
