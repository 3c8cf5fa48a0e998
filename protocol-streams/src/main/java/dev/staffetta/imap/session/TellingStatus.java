package dev.staffetta.imap.session;

import dev.staffetta.imap.ObjectIds;
import dev.staffetta.imap.grammar.Command;
import dev.staffetta.imap.grammar.StatusItem;
import dev.staffetta.imap.reply.ResponseCode;
import dev.staffetta.ports.FolderTree;
import dev.staffetta.ports.MailboxId;
import dev.staffetta.ports.MailboxStatus;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Handles STATUS (RFC 3501 6.3.10). */
final class TellingStatus {
  private TellingStatus() {}

  static void begin(Turn turn, Command.Status command) {
    if (command.items().contains(StatusItem.HIGHESTMODSEQ)) {
      turn.enable(Extension.CONDSTORE);
    }
    turn.ask(new Effect.ReadTree(turn.account()), (t, tree) -> found(t, command, tree));
  }

  private static void found(Turn turn, Command.Status command, FolderTree tree) {
    Optional<MailboxId> mailbox = tree.mailbox(command.mailbox());
    if (mailbox.isEmpty()) {
      turn.no(ResponseCode.NONEXISTENT, "No such mailbox");
      return;
    }
    turn.ask(
        new Effect.Status(mailbox.get()),
        (t, status) -> {
          t.say(line(t, command.mailbox(), mailbox.get(), command.items(), status));
          t.ok("STATUS completed");
        });
  }

  /** Tells a mailbox's status if it can be told, and goes on. */
  static void tell(
      Turn turn, String name, MailboxId mailbox, Set<StatusItem> items, Consumer<Turn> then) {
    turn.ask(
        new Effect.Status(mailbox),
        (t, status) -> {
          t.say(line(t, name, mailbox, items, status));
          then.accept(t);
        },
        (t, refusal) -> then.accept(t));
  }

  private static String line(
      Turn turn, String name, MailboxId mailbox, Set<StatusItem> items, MailboxStatus status) {
    String values =
        items.stream()
            .filter(item -> item != StatusItem.RECENT || !turn.state().isRev2())
            .map(item -> item + " " + value(turn, item, mailbox, status))
            .collect(Collectors.joining(" "));
    return "* STATUS " + turn.mailbox(name) + " (" + values + ")";
  }

  private static String value(Turn turn, StatusItem item, MailboxId mailbox, MailboxStatus status) {
    return item == StatusItem.MAILBOXID
        ? "(" + ObjectIds.of(mailbox) + ")"
        : String.valueOf(number(turn, item, status));
  }

  private static long number(Turn turn, StatusItem item, MailboxStatus status) {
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
      case MAILBOXID -> throw new IllegalArgumentException(item + " is no number");
    };
  }
}
