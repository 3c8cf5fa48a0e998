package dev.staffetta.mailbox;

import dev.staffetta.mailbox.MailboxCommand.Copy;
import dev.staffetta.mailbox.MailboxCommand.MoveAnswered;
import dev.staffetta.mailbox.MailboxCommand.Receive;
import dev.staffetta.model.ContentId;
import dev.staffetta.model.MailboxId;
import dev.staffetta.model.Message;
import dev.staffetta.model.UidSet;
import dev.staffetta.sharding.EntityReply;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.javadsl.ActorContext;

/**
 * Sends messages to another mailbox of the same account for a copy or move. The target accepts all
 * or none, and gives the same reply to an operation it has seen before, so a request can be
 * retried. Owned by the mailbox's actor and used only on its thread.
 */
final class MessageTransferSender {
  private final MailboxCollaborators collaborators;
  private final ActorContext<MailboxCommand> context;

  /** Moves that were sent to their target and not answered yet. */
  private final Set<ContentId> movesInFlight = new HashSet<>();

  MessageTransferSender(MailboxCollaborators collaborators, ActorContext<MailboxCommand> context) {
    this.collaborators = collaborators;
    this.context = context;
  }

  /**
   * Sends a copy to its target. Without a reply the outcome is unknown, and the caller may retry.
   */
  void copy(MailboxState source, Copy copy) {
    send(source, copy.operation(), false, copy.uids(), copy.target())
        .exceptionally(failure -> EntityReply.unavailable())
        .thenAccept(copy.replyTo()::tell);
  }

  /** Sends each started move that is not already in flight to its target. */
  void move(MailboxState source) {
    source.moves().keySet().stream()
        .filter(movesInFlight::add)
        .forEach(operation -> move(source, operation));
  }

  private void move(MailboxState source, ContentId operation) {
    MailboxState.Move move = source.moves().get(operation);
    context.pipeToSelf(
        send(source, operation, true, move.uids(), move.target()),
        (answer, failure) ->
            new MoveAnswered(
                operation,
                failure == null ? answer : EntityReply.unavailable(),
                context.getSystem().ignoreRef()));
  }

  /** Notes that a move's target has replied or could not be reached. */
  void onReply(ContentId operation) {
    movesInFlight.remove(operation);
  }

  private CompletionStage<EntityReply<TransferResult>> send(
      MailboxState source, ContentId operation, boolean isMove, UidSet uids, long target) {
    List<Message> messages = source.messages().stream(uids).toList();
    return collaborators.receive(
        new MailboxId(source.id().account(), target),
        replyTo -> new Receive(operation, isMove, source.highestModseq(), messages, replyTo));
  }
}
