package dev.staffetta.mailbox;

import dev.staffetta.mailbox.MailboxState.Stage;
import dev.staffetta.model.Refusal;
import java.util.List;
import java.util.OptionalLong;

/**
 * Finds out whether a mailbox without events exists: holds its account's reply, and the commands
 * waiting for that reply. Owned by the mailbox's actor and used only on its thread.
 */
final class MailboxExistenceCheck {
  /** Wait for the account's answer. */
  private final CommandStash<MailboxCommand> waiting = new CommandStash<>();

  /** Given by the account last; 0: nothing yet. */
  private long newUidValidity;

  /** Every mailbox of this number with a UIDVALIDITY up to this one is to be no more. */
  private long deletedUpTo;

  private boolean isAsked;

  /** When the store was last rolled back; 0: never. */
  private final long epoch;

  MailboxExistenceCheck(long epoch) {
    this.epoch = epoch;
  }

  long epoch() {
    return epoch;
  }

  /** See {@link MailboxState#opened}. */
  long newUidValidity() {
    return newUidValidity;
  }

  /** Whether it is known that the mailbox is there, and under which UIDVALIDITY. */
  boolean isOpen(MailboxState state) {
    return state.opened(newUidValidity).stage() == Stage.OPEN
        && (state.epoch() >= epoch || newUidValidity > 0);
  }

  /** Has a command wait until the account has answered. */
  void await(MailboxCommand command) {
    waiting.hold(command);
  }

  /** Whether the account is to be asked now; then it is taken to be. */
  boolean startLookup() {
    boolean start = !isAsked && !waiting.isEmpty();
    isAsked = isAsked || start;
    return start;
  }

  /** The account has not answered. */
  void onLookupFailed() {
    isAsked = false;
  }

  /**
   * The account has answered.
   *
   * @param uidValidity empty: there is no such mailbox
   * @return the commands that can go on; the others are refused
   */
  List<MailboxCommand> onLookupResult(MailboxState state, OptionalLong uidValidity) {
    isAsked = false;
    List<MailboxCommand> commands = waiting.release();
    boolean isNew = uidValidity.orElse(0) > Math.max(state.uidValidity(), deletedUpTo);
    boolean isRenewed =
        state.stage() == Stage.OPEN
            && state.epoch() < epoch
            && uidValidity.orElse(0) >= Math.max(state.uidValidity(), deletedUpTo + 1);
    if (isRenewed || (isNew && state.messages().isEmpty())) {
      newUidValidity = uidValidity.getAsLong();
      return commands;
    }
    commands.forEach(
        command -> command.refuse(Refusal.Code.NONEXISTENT, "the mailbox does not exist"));
    return List.of();
  }

  /** Whatever the account said or says: mailboxes up to this UIDVALIDITY are gone. */
  void markDeleted(long uidValidity) {
    deletedUpTo = Math.max(deletedUpTo, uidValidity);
  }

  boolean isIdle() {
    return waiting.isEmpty();
  }

  /** The actor ends. */
  void refuseAll() {
    waiting.refuseAll();
  }
}
