package dev.staffetta.mailbox;

import dev.staffetta.mailbox.MailboxCommand.Change;
import dev.staffetta.ports.ContentId;
import dev.staffetta.sharding.Answer;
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
final class LongWaits {
  private final Map<ContentId, List<ActorRef<Answer<Transfer>>>> movers = new HashMap<>();
  private final List<ActorRef<Answer<Done>>> deleters = new ArrayList<>();

  /** Touch messages that are on their way elsewhere. */
  private final HeldCommands<Change<?>> behindMoves = new HeldCommands<>();

  void forMove(ContentId operation, ActorRef<Answer<Transfer>> asker) {
    movers.computeIfAbsent(operation, op -> new ArrayList<>()).add(asker);
  }

  /** Has a command wait until a move has ended. */
  void behindMoves(Change<?> command) {
    behindMoves.hold(command);
  }

  /**
   * A move has ended.
   *
   * @return the commands that waited for one
   */
  List<Change<?>> moved(ContentId operation, Answer<Transfer> answer) {
    tell(operation, answer);
    return behindMoves.release();
  }

  private void tell(ContentId operation, Answer<Transfer> answer) {
    List<ActorRef<Answer<Transfer>>> askers = movers.remove(operation);
    if (askers != null) {
      askers.forEach(asker -> asker.tell(answer));
    }
  }

  void forDeletion(ActorRef<Answer<Done>> asker) {
    deleters.add(asker);
  }

  void deleted() {
    deleters.forEach(deleter -> deleter.tell(Answer.done(Done.getInstance())));
    deleters.clear();
  }

  /** The actor ends. */
  void refuseAll() {
    behindMoves.refuseAll();
    List.copyOf(movers.keySet()).forEach(operation -> tell(operation, Answer.unavailable()));
    deleters.forEach(deleter -> deleter.tell(Answer.unavailable()));
  }
}
