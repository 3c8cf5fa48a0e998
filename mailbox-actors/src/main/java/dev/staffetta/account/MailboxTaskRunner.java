package dev.staffetta.account;

import dev.staffetta.account.AccountCommand.FinishTask;
import dev.staffetta.account.AccountCommand.TaskFailed;
import dev.staffetta.account.AccountState.MailboxTask;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.MailboxId;
import dev.staffetta.model.Refusal;
import dev.staffetta.sharding.EntityReply;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;

/**
 * Runs the tasks that an account gives its mailboxes, and tracks who is waiting for them. Pending
 * tasks are persisted in the account's state; this class knows which are in progress. Owned by the
 * account's actor and used only on its thread.
 */
final class MailboxTaskRunner {
  private final AccountId id;
  private final AccountCollaborators neighbours;
  private final ActorContext<AccountCommand> context;

  /** Chores whose mailbox has been asked and has not answered. */
  private final Set<MailboxTask> underWay = new HashSet<>();

  /** Wait for INBOX's messages to have moved to the mailbox of this number. */
  private final Map<Long, List<ActorRef<EntityReply<Done>>>> renamers = new HashMap<>();

  /** Wait for a deleted mailbox's messages to be gone. */
  private final Map<MailboxTask, ActorRef<EntityReply<Done>>> deleters = new HashMap<>();

  private final List<ActorRef<EntityReply<Boolean>>> removers = new ArrayList<>();

  MailboxTaskRunner(
      AccountId id, AccountCollaborators neighbours, ActorContext<AccountCommand> context) {
    this.id = id;
    this.neighbours = neighbours;
    this.context = context;
  }

  /** Answers a renamer of INBOX when its messages are in the mailbox of a number. */
  void awaitRename(long target, ActorRef<EntityReply<Done>> renamer) {
    renamers.computeIfAbsent(target, number -> new ArrayList<>()).add(renamer);
  }

  /** Answers who deletes a mailbox when its messages do not count any more. */
  void awaitDeletion(MailboxTask deletion, ActorRef<EntityReply<Done>> deleter) {
    deleters.put(deletion, deleter);
  }

  /** Answers who waits for a deletion: it is written, and goes on by itself. */
  void releaseWaiters(MailboxTask deletion) {
    Optional.ofNullable(deleters.remove(deletion))
        .ifPresent(deleter -> deleter.tell(EntityReply.done(Done.getInstance())));
  }

  /** Answers a remover when nothing is left to do. */
  void awaitRemoval(ActorRef<EntityReply<Boolean>> remover) {
    removers.add(remover);
  }

  /** Starts all chores that are not under way. */
  void start(AccountState state) {
    state.chores().stream()
        .filter(underWay::add)
        .forEach(
            chore ->
                context.pipeToSelf(
                    ask(chore),
                    (done, failure) ->
                        failure == null || isRefusedForGood(failure)
                            ? new FinishTask(chore, context.getSystem().ignoreRef())
                            : new TaskFailed(chore)));
  }

  private CompletionStage<Done> ask(MailboxTask chore) {
    if (chore instanceof MailboxTask.MoveInbox move) {
      return neighbours.moveAll(MailboxId.inboxOf(id), new MailboxId(id, move.target()));
    }
    AccountState.Mailbox mailbox = ((MailboxTask.DeleteMailbox) chore).mailbox();
    MailboxId deleted = new MailboxId(id, mailbox.number());
    // INBOX goes with its account only. Until this is done nobody can get the address.
    return deleted.equals(MailboxId.inboxOf(id))
        ? neighbours
            .forget(id)
            .thenCompose(done -> neighbours.delete(deleted, mailbox.uidValidity()))
        : neighbours.delete(deleted, mailbox.uidValidity());
  }

  /** Such as a move to a folder that was deleted meanwhile. */
  private static boolean isRefusedForGood(Throwable failure) {
    return Refusal.of(failure).code() != Refusal.Code.UNAVAILABLE;
  }

  /** The mailbox has not answered: the chore may be started again. */
  void failed(MailboxTask chore) {
    underWay.remove(chore);
  }

  /** A chore is done, and that is written: answers who waited for it. */
  void finished(MailboxTask chore, AccountState after) {
    underWay.remove(chore);
    releaseWaiters(chore);
    if (chore instanceof MailboxTask.MoveInbox move && renamers.containsKey(move.target())) {
      renamers
          .remove(move.target())
          .forEach(renamer -> renamer.tell(EntityReply.done(Done.getInstance())));
    }
    if (after.chores().isEmpty()) {
      removers.forEach(remover -> remover.tell(EntityReply.done(true)));
      removers.clear();
    }
  }

  /** The actor ends. */
  void refuseAll() {
    renamers
        .values()
        .forEach(waiting -> waiting.forEach(renamer -> renamer.tell(EntityReply.unavailable())));
    deleters.values().forEach(deleter -> deleter.tell(EntityReply.unavailable()));
    removers.forEach(remover -> remover.tell(EntityReply.unavailable()));
  }
}
