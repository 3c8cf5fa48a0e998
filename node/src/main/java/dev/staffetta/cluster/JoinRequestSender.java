package dev.staffetta.cluster;

import dev.staffetta.config.NodeAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.apache.pekko.actor.ActorSelection;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.RootActorPath;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.pattern.Patterns;

/** Sends a request to the {@link JoinRequestHandler} of several other nodes in parallel. */
final class JoinRequestSender {
  /** A node that is there answers in milliseconds; one that is just starting may take its time. */
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private final ActorSystem system;
  private final Executor blocking;

  JoinRequestSender(org.apache.pekko.actor.typed.ActorSystem<?> system) {
    this.system = Adapter.toClassic(system);
    this.blocking = system.dispatchers().lookup(DispatcherSelector.blocking());
  }

  /** The answers that came in time, by whom. Never fails. */
  CompletionStage<Map<NodeAddress, JoinResponse>> ask(
      JoinCandidate applicant, Collection<NodeAddress> nodes) {
    Map<NodeAddress, JoinResponse> answers = new ConcurrentHashMap<>();
    CompletableFuture<?>[] asked =
        nodes.stream()
            .map(node -> ask(applicant, node, answers).toCompletableFuture())
            .toArray(CompletableFuture<?>[]::new);
    return CompletableFuture.allOf(asked).thenApply(all -> Map.copyOf(answers));
  }

  private CompletionStage<Void> ask(
      JoinCandidate applicant, NodeAddress node, Map<NodeAddress, JoinResponse> answers) {
    return Patterns.askWithReplyTo(
            admission(node),
            replyTo -> new JoinRequest(applicant, Adapter.toTyped(replyTo)),
            TIMEOUT)
        .handle(
            (answer, failure) -> {
              if (answer instanceof JoinResponse given) {
                answers.put(node, given);
                DivergedHistoryCheck.recordResponse(applicant, node, given);
              }
              return null;
            });
  }

  /**
   * The same, with {@link JoinResponse.Unresponsive} and {@link JoinResponse.Unreachable} for all
   * others.
   */
  CompletionStage<Map<NodeAddress, JoinResponse>> askOrProbe(
      JoinCandidate applicant, Collection<NodeAddress> nodes, ConnectionProbe knock) {
    return ask(applicant, nodes)
        .thenCompose(
            answers -> {
              Map<NodeAddress, JoinResponse> all = new ConcurrentHashMap<>(answers);
              CompletableFuture<?>[] knocking =
                  nodes.stream()
                      .filter(node -> !answers.containsKey(node))
                      .map(
                          node ->
                              CompletableFuture.runAsync(
                                  () -> all.put(node, knock.probe(node)), blocking))
                      .toArray(CompletableFuture<?>[]::new);
              return CompletableFuture.allOf(knocking).thenApply(done -> Map.copyOf(all));
            });
  }

  private ActorSelection admission(NodeAddress node) {
    Address address = ClusterMembers.addressOf(system.name(), node);
    return system.actorSelection(
        new RootActorPath(address, "/") + JoinRequestHandler.PATH.substring(1));
  }
}
