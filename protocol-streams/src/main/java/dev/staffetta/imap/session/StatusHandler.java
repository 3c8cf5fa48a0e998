package dev.staffetta.imap.session;

import dev.staffetta.imap.ImapObjectIds;
import dev.staffetta.imap.grammar.ImapCommand;
import dev.staffetta.imap.grammar.StatusItem;
import dev.staffetta.model.MailboxId;
import dev.staffetta.model.MailboxStatus;
import dev.staffetta.model.Rights;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Handles STATUS (RFC 3501 6.3.10). */
final class StatusHandler {
  private StatusHandler() {}

  static void begin(ImapStepBuilder step, ImapCommand.Status command) {
    if (command.items().contains(StatusItem.HIGHESTMODSEQ)) {
      step.enable(ImapExtension.CONDSTORE);
    }
    step.ask(
        ReadVisibleFolders.lookUp(step.account(), command.mailbox()),
        (t, folders) ->
            RightsCheck.require(t, folders, command.mailbox(), Rights.READ)
                .ifPresent(folder -> queryStatus(t, command, folder.id())));
  }

  private static void queryStatus(
      ImapStepBuilder step, ImapCommand.Status command, MailboxId mailbox) {
    step.ask(
        new ImapEffect.Status(mailbox),
        (t, status) -> {
          t.send(line(t, command.mailbox(), mailbox, command.items(), status));
          t.ok("STATUS completed");
        });
  }

  /**
   * Sends STATUS for these mailboxes in order, omitting those that are unavailable (RFC 5819 2),
   * and continues.
   */
  static void sendStatuses(
      ImapStepBuilder step,
      List<NamedMailbox> mailboxes,
      Set<StatusItem> items,
      Consumer<ImapStepBuilder> then) {
    if (mailboxes.isEmpty()) {
      then.accept(step);
      return;
    }
    List<NamedMailbox> batch = NamedMailbox.firstBatch(mailboxes);
    step.ask(
        environment -> NamedMailbox.readAvailable(batch, environment.mailboxes()::status),
        (t, statuses) -> {
          for (NamedMailbox mailbox : batch) {
            if (statuses.containsKey(mailbox)) {
              t.send(line(t, mailbox.name(), mailbox.id(), items, statuses.get(mailbox)));
            }
          }
          sendStatuses(t, mailboxes.subList(batch.size(), mailboxes.size()), items, then);
        });
  }

  private static String line(
      ImapStepBuilder step,
      String name,
      MailboxId mailbox,
      Set<StatusItem> items,
      MailboxStatus status) {
    String values =
        items.stream()
            .filter(item -> item != StatusItem.RECENT || !step.state().isRev2())
            .map(item -> item + " " + value(step, item, mailbox, status))
            .collect(Collectors.joining(" "));
    return "* STATUS " + step.formatMailboxName(name) + " (" + values + ")";
  }

  private static String value(
      ImapStepBuilder step, StatusItem item, MailboxId mailbox, MailboxStatus status) {
    return item == StatusItem.MAILBOXID
        ? "(" + ImapObjectIds.of(mailbox, step.account()) + ")"
        : String.valueOf(number(step, item, status));
  }

  private static long number(ImapStepBuilder step, StatusItem item, MailboxStatus status) {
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
      case APPENDLIMIT -> step.settings().maxMessageInBytes();
      case MAILBOXID -> throw new IllegalArgumentException(item + " is not a number");
    };
  }
}
