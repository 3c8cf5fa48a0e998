package dev.staffetta.mailbox;

import dev.staffetta.mailbox.MailboxCommand.Change;
import dev.staffetta.model.ContentId;
import dev.staffetta.sharding.EntityReply;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Tracks the callers waiting for operations that take several writes: the completion of a move, or
 * the emptying of a deleted mailbox. Owned by the mailbox's actor and used only on its thread.
 */
final class PendingReplies {
  private final Map<ContentId, List<ActorRef<EntityReply<TransferResult>>>> movers =
      new HashMap<>();
  private final List<ActorRef<EntityReply<Done>>> deleters = new ArrayList<>();

  /** Touch messages that are on their way elsewhere. */
  private final CommandStash<Change<?>> behindMoves = new CommandStash<>();

  void awaitMove(ContentId operation, ActorRef<EntityReply<TransferResult>> asker) {
    movers.computeIfAbsent(operation, op -> new ArrayList<>()).add(asker);
  }

  /** Has a command wait until a move has ended. */
  void stashUntilMoved(Change<?> command) {
    behindMoves.hold(command);
  }

  /**
   * A move has ended.
   *
   * @return the commands that waited for one
   */
  List<Change<?>> onMoved(ContentId operation, EntityReply<TransferResult> answer) {
    tell(operation, answer);
    return behindMoves.release();
  }

  private void tell(ContentId operation, EntityReply<TransferResult> answer) {
    List<ActorRef<EntityReply<TransferResult>>> askers = movers.remove(operation);
    if (askers != null) {
      askers.forEach(asker -> asker.tell(answer));
    }
  }

  void awaitDeletion(ActorRef<EntityReply<Done>> asker) {
    deleters.add(asker);
  }

  void onDeleted() {
    deleters.forEach(deleter -> deleter.tell(EntityReply.done(Done.getInstance())));
    deleters.clear();
  }

  /** The actor ends. */
  void refuseAll() {
    behindMoves.refuseAll();
    List.copyOf(movers.keySet()).forEach(operation -> tell(operation, EntityReply.unavailable()));
    deleters.forEach(deleter -> deleter.tell(EntityReply.unavailable()));
  }
}
