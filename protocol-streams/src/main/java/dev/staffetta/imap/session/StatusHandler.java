package dev.staffetta.imap.session;

import dev.staffetta.imap.ImapObjectIds;
import dev.staffetta.imap.grammar.ImapCommand;
import dev.staffetta.imap.grammar.StatusItem;
import dev.staffetta.model.MailboxId;
import dev.staffetta.model.MailboxStatus;
import dev.staffetta.model.Rights;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Handles STATUS (RFC 3501 6.3.10). */
final class StatusHandler {
  private StatusHandler() {}

  static void begin(ImapStepBuilder turn, ImapCommand.Status command) {
    if (command.items().contains(StatusItem.HIGHESTMODSEQ)) {
      turn.enable(ImapExtension.CONDSTORE);
    }
    turn.ask(
        ReadVisibleFolders.named(turn.account(), command.mailbox()),
        (t, folders) ->
            RightsCheck.require(t, folders, command.mailbox(), Rights.READ)
                .ifPresent(folder -> found(t, command, folder.id())));
  }

  private static void found(ImapStepBuilder turn, ImapCommand.Status command, MailboxId mailbox) {
    turn.ask(
        new ImapEffect.Status(mailbox),
        (t, status) -> {
          t.send(line(t, command.mailbox(), mailbox, command.items(), status));
          t.ok("STATUS completed");
        });
  }

  /** Tells a mailbox's status if it can be told, and goes on. */
  static void sendStatus(
      ImapStepBuilder turn,
      String name,
      MailboxId mailbox,
      Set<StatusItem> items,
      Consumer<ImapStepBuilder> then) {
    turn.ask(
        new ImapEffect.Status(mailbox),
        (t, status) -> {
          t.send(line(t, name, mailbox, items, status));
          then.accept(t);
        },
        (t, refusal) -> then.accept(t));
  }

  private static String line(
      ImapStepBuilder turn,
      String name,
      MailboxId mailbox,
      Set<StatusItem> items,
      MailboxStatus status) {
    String values =
        items.stream()
            .filter(item -> item != StatusItem.RECENT || !turn.state().isRev2())
            .map(item -> item + " " + value(turn, item, mailbox, status))
            .collect(Collectors.joining(" "));
    return "* STATUS " + turn.formatMailboxName(name) + " (" + values + ")";
  }

  private static String value(
      ImapStepBuilder turn, StatusItem item, MailboxId mailbox, MailboxStatus status) {
    return item == StatusItem.MAILBOXID
        ? "(" + ImapObjectIds.of(mailbox, turn.account()) + ")"
        : String.valueOf(number(turn, item, status));
  }

  private static long number(ImapStepBuilder turn, StatusItem item, MailboxStatus status) {
    return switch (item) {
      case MESSAGES -> status.messages();
      case RECENT -> status.recent();
      case UIDNEXT -> status.uidNext();
      case UIDVALIDITY -> status.uidValidity();
      case UNSEEN -> status.unseen();
      case DELETED -> status.deleted();
      case DELETED_STORAGE -> status.deletedInBytes();
      case HIGHESTMODSEQ -> status.highestModseq();
      case SIZE -> status.sizeInBytes();
      case APPENDLIMIT -> turn.settings().maxMessageInBytes();
      case MAILBOXID -> throw new IllegalArgumentException(item + " is not a number");
    };
  }
}
