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
  private final MailboxCollaborators neighbours;
  private final ActorContext<MailboxCommand> context;

  /** Moves whose target has been asked and has not answered. */
  private final Set<ContentId> movesUnderWay = new HashSet<>();

  MessageTransferSender(MailboxCollaborators neighbours, ActorContext<MailboxCommand> context) {
    this.neighbours = neighbours;
    this.context = context;
  }

  /** What is not answered is not known to have happened: the same copy may be asked for again. */
  void copy(MailboxState source, Copy copy) {
    offer(source, copy.operation(), false, copy.uids(), copy.target())
        .exceptionally(failure -> EntityReply.unavailable())
        .thenAccept(copy.replyTo()::tell);
  }

  /** Makes the offers of all moves that were started and whose target has not been asked. */
  void move(MailboxState source) {
    source.moves().keySet().stream()
        .filter(movesUnderWay::add)
        .forEach(operation -> move(source, operation));
  }

  private void move(MailboxState source, ContentId operation) {
    MailboxState.Move move = source.moves().get(operation);
    context.pipeToSelf(
        offer(source, operation, true, move.uids(), move.target()),
        (answer, failure) ->
            new MoveAnswered(
                operation,
                failure == null ? answer : EntityReply.unavailable(),
                context.getSystem().ignoreRef()));
  }

  /** The target of a move has answered, or has not been reached. */
  void onReply(ContentId operation) {
    movesUnderWay.remove(operation);
  }

  private CompletionStage<EntityReply<TransferResult>> offer(
      MailboxState source, ContentId operation, boolean isMove, UidSet uids, long target) {
    List<Message> messages = source.messages().stream(uids).toList();
    return neighbours.receive(
        new MailboxId(source.id().account(), target),
        replyTo -> new Receive(operation, isMove, source.highestModseq(), messages, replyTo));
  }
}
