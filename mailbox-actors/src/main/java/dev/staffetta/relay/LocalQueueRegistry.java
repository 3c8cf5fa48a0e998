package dev.staffetta.relay;

import dev.staffetta.relay.RelayQueueCommand.Drain;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * The queues running on this node, tracked so that each can finish its deliveries before it moves:
 * a message whose reply arrives after its queue has stopped would be sent again by the successor.
 * Thread-safe.
 */
final class LocalQueueRegistry {
  /** What takes longer is sent twice, perhaps: others wait for the lead meanwhile. */
  private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(3);

  private final Map<String, ActorRef<RelayQueueCommand>> byId = new ConcurrentHashMap<>();

  void started(String id, ActorRef<RelayQueueCommand> queue) {
    byId.put(id, queue);
  }

  void ended(String id, ActorRef<RelayQueueCommand> queue) {
    byId.remove(id, queue);
  }

  /** Completes when nothing of a queue is on its way any more, or too late; never fails. */
  CompletionStage<Void> drain(String id) {
    return drain(id, false);
  }

  private CompletionStage<Void> drain(String id, boolean isLast) {
    ActorRef<RelayQueueCommand> queue = byId.get(id);
    if (queue == null) {
      return CompletableFuture.completedStage(null);
    }
    CompletableFuture<Void> settled = new CompletableFuture<>();
    queue.tell(new Drain(isLast, settled));
    return settled.completeOnTimeout(null, DRAIN_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** The same for all of them, for good: the node stops. */
  CompletionStage<Void> drainAll() {
    return CompletableFuture.allOf(
        byId.keySet().stream()
            .map(id -> drain(id, true).toCompletableFuture())
            .toArray(CompletableFuture<?>[]::new));
  }
}
