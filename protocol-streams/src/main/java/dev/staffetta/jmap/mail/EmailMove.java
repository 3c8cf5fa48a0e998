package dev.staffetta.jmap.mail;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.staffetta.jmap.JmapCallContext;
import dev.staffetta.jmap.SetErrorException;
import dev.staffetta.model.ContentId;
import dev.staffetta.model.MailboxId;
import dev.staffetta.ports.EmailIndex.Email;
import dev.staffetta.ports.EmailIndex.MessageLocation;
import dev.staffetta.ports.PendingMoves;
import java.time.Clock;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;

/**
 * Records an {@code Email/copy} that destroys its originals in {@link PendingMoves}, which
 * completes it after a crash. Confined to one call, whose stages run one after another.
 */
final class EmailMove {
  /** A source mailbox, and the first mailbox that its emails are copied to. */
  private record Route(long from, long to) {}

  private final JmapCallContext from;
  private final JmapCallContext to;
  private final PendingMoves pending;
  private final long id = ThreadLocalRandom.current().nextLong();
  private final Map<Route, SortedSet<Long>> uids = new HashMap<>();
  private final Map<Route, CompletionStage<Set<Long>>> begun = new HashMap<>();
  private final Set<ContentId> originals = new HashSet<>();

  /** Whether a copy failed, and may have been stored all the same. */
  private boolean isUncertain;

  EmailMove(JmapCallContext from, JmapCallContext to) {
    this.from = from;
    this.to = to;
    this.pending =
        new PendingMoves(from.ports().accountData(), from.ports().mailboxes(), Clock.systemUTC());
  }

  /**
   * Adds an email before any is copied.
   *
   * @throws SetErrorException if the user may not destroy it
   */
  void add(Email original, long target) {
    new EmailRights(from.access()).requireDestroy(original);
    originals.add(original.id());
    for (MessageLocation place : original.places()) {
      uids.computeIfAbsent(new Route(place.mailbox(), target), route -> new TreeSet<>())
          .add(place.uid());
    }
  }

  /**
   * Saves the copy of an email, once its move is recorded.
   *
   * @param save is given the id that the copy must have; none if the email was not added
   */
  <T> CompletionStage<T> copy(
      Email original, long target, Function<Optional<ContentId>, CompletionStage<T>> save) {
    if (!originals.contains(original.id())) {
      return save.apply(Optional.empty());
    }
    CompletionStage<Void> recorded = CompletableFuture.completedStage(null);
    for (MessageLocation place : original.places()) {
      recorded =
          recorded
              .thenCompose(before -> begin(new Route(place.mailbox(), target)))
              .thenAccept(
                  alreadyMoved -> {
                    if (alreadyMoved.contains(place.uid())) {
                      throw SetErrorException.notFound();
                    }
                  });
    }
    return recorded.thenCompose(
        done ->
            save.apply(Optional.of(PendingMoves.idOfCopy(original.id(), id)))
                .whenComplete((saved, failure) -> isUncertain |= failure != null));
  }

  /**
   * Takes the response of the implicit {@code Email/set}, and forgets the move if nothing is left
   * to complete. An original that is gone already, as in a slow call, is reported as destroyed.
   */
  CompletionStage<Void> finish(ObjectNode response) {
    boolean isComplete = !isUncertain;
    if (response.get("notDestroyed") instanceof ObjectNode refused) {
      for (Map.Entry<String, JsonNode> each : List.copyOf(refused.properties())) {
        String email = each.getKey();
        String error = each.getValue().path("type").asText();
        if (error.equals("notFound")
            && JmapMailIds.parseEmailId(email).filter(originals::contains).isPresent()) {
          refused.remove(email);
          (response.get("destroyed") instanceof ArrayNode all
                  ? all
                  : response.putArray("destroyed"))
              .add(email);
        } else {
          isComplete &= error.equals("forbidden");
        }
      }
      if (refused.isEmpty()) {
        response.putNull("notDestroyed");
      }
    }
    return isComplete && !begun.isEmpty()
        ? pending.end(from.account(), id)
        : CompletableFuture.completedStage(null);
  }

  private CompletionStage<Set<Long>> begin(Route route) {
    return begun.computeIfAbsent(
        route,
        any ->
            pending.begin(
                id,
                new MailboxId(from.account(), route.from()),
                List.copyOf(uids.get(route)),
                new MailboxId(to.account(), route.to())));
  }
}
