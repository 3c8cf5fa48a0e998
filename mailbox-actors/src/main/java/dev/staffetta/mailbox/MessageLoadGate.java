package dev.staffetta.mailbox;

import dev.staffetta.mailbox.MailboxCommand.Append;
import dev.staffetta.mailbox.MailboxCommand.GetModseq;
import dev.staffetta.mailbox.MailboxCommand.GetStatus;
import dev.staffetta.mailbox.MailboxCommand.Signal;
import dev.staffetta.mailbox.MailboxCommand.Subscribe;
import dev.staffetta.mailbox.MailboxCommand.TakeRecent;
import dev.staffetta.model.FlagSet;
import dev.staffetta.model.UidSet;
import java.util.List;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stashes the commands that read messages while a recovered mailbox's messages are not loaded, and
 * loads them in the background. Opening the mailbox, status queries and plain appends are not held.
 * Owned by the mailbox's actor and used only on its thread.
 */
final class MessageLoadGate {
  private static final Logger log = LoggerFactory.getLogger(MessageLoadGate.class);

  private final ActorContext<MailboxCommand> context;
  private final CommandStash<MailboxCommand> waitingCommands = new CommandStash<>();
  private boolean isLoading;

  /** Only recovery creates unloaded segments, so this never changes back to false. */
  private boolean isLoaded;

  MessageLoadGate(ActorContext<MailboxCommand> context) {
    this.context = context;
  }

  /**
   * Whether the command has to wait. If so it is held, and the actor is told {@link Signal#LOADED}
   * or {@link Signal#NOT_LOADED}.
   */
  boolean holds(MailboxCommand command, MailboxState state) {
    // While a load runs all commands wait, so that they keep their order.
    if (!isLoading) {
      isLoaded = isLoaded || state.messages().isLoaded();
      if (isLoaded || !readsMessages(command)) {
        return false;
      }
      load(state);
    }
    waitingCommands.hold(command);
    return true;
  }

  /** Returns the stashed commands after the load has completed. */
  List<MailboxCommand> release() {
    isLoading = false;
    return waitingCommands.release();
  }

  boolean isIdle() {
    return !isLoading;
  }

  /** Fails the stashed commands; called when the load fails or the actor stops. */
  void refuseAll() {
    isLoading = false;
    waitingCommands.refuseAll();
  }

  private void load(MailboxState state) {
    isLoading = true;
    context.pipeToSelf(
        state.messages().load(UidSet.ALL),
        (loaded, failure) -> {
          if (failure == null) {
            return Signal.LOADED;
          }
          log.warn("Cannot load the messages of mailbox {}: {}", state.id(), failure.toString());
          return Signal.NOT_LOADED;
        });
  }

  /** Whether a command may read messages. True unless it is known not to. */
  static boolean readsMessages(MailboxCommand command) {
    if (command instanceof Append append) {
      // A new keyword may start a search for those that are no longer in use.
      return append.replaced() > 0 || !FlagSet.of(append.flags()).keywords().isEmpty();
    }
    if (command instanceof Subscribe subscribe) {
      return subscribe.known().isPresent();
    }
    return !(command instanceof GetStatus
        || command instanceof GetModseq
        || command instanceof TakeRecent);
  }
}
