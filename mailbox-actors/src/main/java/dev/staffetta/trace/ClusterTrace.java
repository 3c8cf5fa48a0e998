package dev.staffetta.trace;

import dev.staffetta.membership.ClusterMembership;
import dev.staffetta.ports.MailTrace;
import dev.staffetta.sharding.EntityMessage;
import dev.staffetta.sharding.EntityReply;
import dev.staffetta.sharding.NodeNames;
import dev.staffetta.store.Store;
import dev.staffetta.store.api.StorePeer;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.RootActorPath;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.ClusterEvent.CurrentClusterState;
import org.apache.pekko.cluster.Member;

/** {@link MailTrace} that asks every node to search its own {@link NodeTrace}. */
public final class ClusterTrace implements MailTrace {
  private static final String ACTOR_NAME = "mail-trace";
  private static final Duration RESOLVE_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration SEARCH_TIMEOUT = Duration.ofSeconds(10);

  /** Asks a node to search its local trace. */
  record Search(MailTrace.Query query, ActorRef<EntityReply<TracePage>> replyTo)
      implements EntityMessage {}

  private final ClusterMembership membership;
  private final Store store;

  /** Also makes this node answer the searches of others. */
  public ClusterTrace(ActorSystem<?> system, Store store, NodeTrace local) {
    this.membership = ClusterMembership.of(system);
    this.store = store;
    membership.runInEach(member -> serve(member, local));
  }

  private static void serve(ActorSystem<?> member, NodeTrace local) {
    member.systemActorOf(
        Behaviors.<Search>receiveMessage(
            search -> {
              local
                  .search(search.query())
                  .whenComplete(
                      (page, failure) ->
                          search
                              .replyTo()
                              .tell(
                                  failure == null
                                      ? EntityReply.done(page)
                                      : EntityReply.unavailable()));
              return Behaviors.same();
            }),
        ACTOR_NAME,
        Props.empty());
  }

  @Override
  public CompletionStage<MailTrace.Result> search(MailTrace.Query query) {
    if (query.limit() < 1 || query.limit() > MAX_LIMIT) {
      throw new IllegalArgumentException("'limit' must be from 1 to " + MAX_LIMIT);
    }
    CurrentClusterState cluster = membership.state();
    Map<String, CompletableFuture<Optional<TracePage>>> answers = new TreeMap<>();
    for (Member member : cluster.getMembers()) {
      answers.computeIfAbsent(
          NodeNames.of(member),
          node ->
              NodeNames.member(cluster, node)
                  .filter(newest -> !cluster.getUnreachable().contains(newest))
                  .map(newest -> ask(newest, query))
                  .orElseGet(ClusterTrace::noAnswer));
    }
    // A node that is down is no longer a member, but still has replicas.
    store.status().stream()
        .flatMap(partition -> partition.peers().stream())
        .map(StorePeer::node)
        .filter(node -> !node.equals(store.peerAddress().node()))
        .forEach(node -> answers.putIfAbsent(node, noAnswer()));
    return CompletableFuture.allOf(answers.values().toArray(CompletableFuture<?>[]::new))
        .thenApply(
            done -> {
              TracePage page =
                  TracePage.merge(
                      answers.values().stream().flatMap(answer -> answer.join().stream()).toList(),
                      query.limit());
              return new MailTrace.Result(
                  page.entries(),
                  page.searchedBackToMicros(),
                  answers.keySet().stream()
                      .filter(node -> answers.get(node).join().isEmpty())
                      .toList());
            });
  }

  private CompletableFuture<Optional<TracePage>> ask(Member member, MailTrace.Query query) {
    return membership
        .call(system -> ask(system, member, query))
        .handle((page, failure) -> Optional.ofNullable(page))
        .toCompletableFuture();
  }

  private static CompletionStage<TracePage> ask(
      ActorSystem<?> system, Member member, MailTrace.Query query) {
    return Adapter.toClassic(system)
        .actorSelection(new RootActorPath(member.address(), "/").child("system").child(ACTOR_NAME))
        .resolveOne(RESOLVE_TIMEOUT)
        .thenCompose(
            actor ->
                AskPattern.<Search, EntityReply<TracePage>>ask(
                    Adapter.toTyped(actor),
                    replyTo -> new Search(query, replyTo),
                    SEARCH_TIMEOUT,
                    system.scheduler()))
        .thenApply(EntityReply::orElseThrow);
  }

  private static CompletableFuture<Optional<TracePage>> noAnswer() {
    return CompletableFuture.completedFuture(Optional.empty());
  }
}
