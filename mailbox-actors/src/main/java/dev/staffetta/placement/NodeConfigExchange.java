package dev.staffetta.placement;

import com.google.common.hash.Hashing;
import dev.staffetta.async.Stages;
import dev.staffetta.membership.ClusterMembership;
import dev.staffetta.sharding.EntityMessage;
import dev.staffetta.sharding.EntityReply;
import dev.staffetta.sharding.NodeNames;
import dev.staffetta.sharding.RollingUpgradeGate;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.StreamSupport;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.RootActorPath;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.ClusterEvent.CurrentClusterState;
import org.apache.pekko.cluster.Member;

/** Gives other nodes this node's {@link NodeConfigReport}, and asks for theirs. Thread-safe. */
public final class NodeConfigExchange {
  private static final String ACTOR_NAME = "node-config";
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /** Members of a lower feature level could not read the request. */
  private static final int LEVEL = 6;

  /**
   * Asks for a node's report.
   *
   * @param settingsDigest that of the requester's settings; the reply omits equal ones
   */
  public record GetReport(String settingsDigest, ActorRef<EntityReply<NodeConfigReport>> replyTo)
      implements EntityMessage {}

  /**
   * A member of the cluster.
   *
   * @param report empty if it does not answer, or runs the previous release
   */
  public record MemberReport(String node, Address address, Optional<NodeConfigReport> report) {}

  private final ClusterMembership membership;
  private final Supplier<NodeConfigReport> own;
  private final String settingsDigest;

  /**
   * Starts to answer.
   *
   * @param own must not block; its settings never change
   */
  public NodeConfigExchange(ActorSystem<?> system, Supplier<NodeConfigReport> own) {
    this.membership = ClusterMembership.of(system);
    this.own = own;
    this.settingsDigest =
        Hashing.sha256()
            .hashString(new TreeMap<>(own.get().settings()).toString(), StandardCharsets.UTF_8)
            .toString();
    membership.runInEach(
        member ->
            member.systemActorOf(
                Behaviors.<GetReport>receiveMessage(
                    request -> {
                      request.replyTo().tell(EntityReply.done(reportFor(request)));
                      return Behaviors.same();
                    }),
                ACTOR_NAME,
                Props.empty()));
  }

  /** Asks all members, this node included; sorted by name. Never fails. */
  public CompletionStage<List<MemberReport>> askAll() {
    CurrentClusterState state = membership.state();
    return Stages.all(
        StreamSupport.stream(state.getMembers().spliterator(), false)
            .sorted(Comparator.comparing(NodeNames::of))
            .map(
                member ->
                    ask(member, state)
                        .thenApply(
                            report ->
                                new MemberReport(NodeNames.of(member), member.address(), report)))
            .toList());
  }

  private NodeConfigReport reportFor(GetReport request) {
    return request.settingsDigest().equals(settingsDigest)
        ? own.get().withSettings(Map.of())
        : own.get();
  }

  private CompletionStage<Optional<NodeConfigReport>> ask(
      Member member, CurrentClusterState state) {
    if (member.address().equals(membership.current().address())) {
      return CompletableFuture.completedStage(Optional.of(own.get()));
    }
    if (state.getUnreachable().contains(member)
        || !RollingUpgradeGate.advertises(LEVEL).test(member)) {
      return CompletableFuture.completedStage(Optional.empty());
    }
    return membership
        .call(system -> ask(system, member.address()))
        .thenApply(EntityReply::orElseThrow)
        .thenApply(
            report ->
                report.settings().isEmpty() ? report.withSettings(own.get().settings()) : report)
        .handle((report, failure) -> Optional.ofNullable(report));
  }

  private CompletionStage<EntityReply<NodeConfigReport>> ask(ActorSystem<?> system, Address node) {
    return Adapter.toClassic(system)
        .actorSelection(new RootActorPath(node, "/").child("system").child(ACTOR_NAME))
        .resolveOne(TIMEOUT)
        .thenCompose(
            actor ->
                AskPattern.<GetReport, EntityReply<NodeConfigReport>>ask(
                    Adapter.toTyped(actor),
                    replyTo -> new GetReport(settingsDigest, replyTo),
                    TIMEOUT,
                    system.scheduler()));
  }
}
