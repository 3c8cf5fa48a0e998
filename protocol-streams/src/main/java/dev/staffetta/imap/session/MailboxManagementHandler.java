package dev.staffetta.imap.session;

import dev.staffetta.imap.ImapObjectIds;
import dev.staffetta.imap.grammar.ImapCommand;
import dev.staffetta.imap.reply.ImapResponseCode;
import dev.staffetta.model.FolderTree;
import dev.staffetta.model.MailboxId;
import dev.staffetta.model.SpecialUse;
import dev.staffetta.ports.Folders;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Handles CREATE, DELETE, RENAME, SUBSCRIBE and UNSUBSCRIBE (RFC 3501 6.3.3 to 6.3.7). */
final class MailboxManagementHandler {
  /** In UTF-16 code units; names stand in every LIST, and in keys of the store. */
  private static final int MAX_NAME_LENGTH = 1000;

  private MailboxManagementHandler() {}

  static void create(ImapStepBuilder turn, ImapCommand.Create command) {
    String delimiter = String.valueOf(Folders.DELIMITER);
    // A delimiter at the end only says that inferiors will come (RFC 3501 6.3.3).
    String name =
        command.mailbox().endsWith(delimiter)
            ? command.mailbox().substring(0, command.mailbox().length() - 1)
            : command.mailbox();
    Optional<String> wrong = wrongWith(name).or(() -> wrongWithLevels(name));
    if (wrong.isPresent()) {
      turn.no(ImapResponseCode.CANNOT, wrong.get());
      return;
    }
    List<Optional<SpecialUse>> uses =
        command.uses().stream().map(MailboxManagementHandler::specialUse).toList();
    if (uses.size() > 1 || uses.contains(Optional.<SpecialUse>empty())) {
      turn.no(
          ImapResponseCode.USEATTR,
          "Unsupported special use: give at most one supported attribute");
      return;
    }
    Optional<SpecialUse> use = uses.isEmpty() ? Optional.empty() : uses.get(0);
    SharedFolderHandler.route(
        turn,
        t ->
            t.ask(
                new ImapEffect.CreateMailbox(t.account(), name, use),
                (u, mailbox) -> created(u, name, mailbox)),
        (t, folders) -> SharedFolderHandler.create(t, folders, name, use.isPresent()),
        name);
  }

  /** A new name is composed; a client that wrote it otherwise is told (RFC 9051 6.3.9.7). */
  static void created(ImapStepBuilder turn, String name, MailboxId mailbox) {
    ImapResponseCode id =
        new ImapResponseCode("MAILBOXID (" + ImapObjectIds.of(mailbox, turn.account()) + ")");
    if (!turn.state().isRev2() || FolderTree.toNfc(name).equals(name)) {
      turn.ok(id, "CREATE completed");
      return;
    }
    turn.ask(
        ReadVisibleFolders.named(turn.account(), name),
        (t, folders) -> {
          t.send(ListHandler.line(t, folders.tree(), name));
          t.ok(id, "CREATE completed");
        },
        (t, refusal) -> t.ok(id, "CREATE completed"));
  }

  /** The use that an attribute of LIST stands for. */
  static Optional<SpecialUse> specialUse(String attribute) {
    for (SpecialUse use : SpecialUse.values()) {
      if (use.attribute().equalsIgnoreCase(attribute)) {
        return Optional.of(use);
      }
    }
    return Optional.empty();
  }

  static void delete(ImapStepBuilder turn, ImapCommand.Delete command) {
    SharedFolderHandler.route(
        turn,
        t -> deleteOwn(t, command),
        (t, folders) -> SharedFolderHandler.delete(t, folders, command.mailbox()),
        command.mailbox());
  }

  private static void deleteOwn(ImapStepBuilder turn, ImapCommand.Delete command) {
    turn.ask(
        new ImapEffect.ReadFolderTree(turn.account()),
        (t, tree) ->
            t.ask(
                new ImapEffect.DeleteMailbox(t.account(), command.mailbox()),
                (u, done) -> deleted(u, tree.mailbox(command.mailbox())),
                (u, refusal) -> {
                  if (tree.hasChildren(command.mailbox())
                      && tree.mailbox(command.mailbox()).isEmpty()) {
                    u.no(ImapResponseCode.HASCHILDREN, refusal.getMessage());
                  } else {
                    u.no(refusal);
                  }
                }));
  }

  /** The session that deletes its selected mailbox goes on; other sessions get a BYE. */
  static void deleted(ImapStepBuilder turn, Optional<MailboxId> mailbox) {
    if (mailbox.isPresent() && turn.state().selection().map(SelectedMailbox::id).equals(mailbox)) {
      turn.unselect();
    }
    turn.ok("DELETE completed");
  }

  static void rename(ImapStepBuilder turn, ImapCommand.Rename command) {
    Optional<String> wrong = wrongWith(command.to()).or(() -> wrongWithLevels(command.to()));
    if (wrong.isPresent()) {
      turn.no(ImapResponseCode.CANNOT, wrong.get());
      return;
    }
    SharedFolderHandler.route(
        turn,
        t ->
            t.ask(
                new ImapEffect.RenameMailbox(t.account(), command.from(), command.to()),
                (u, done) -> renamed(u, command)),
        (t, folders) -> SharedFolderHandler.rename(t, folders, command),
        command.from(),
        command.to());
  }

  /** Under which name the mailbox is to be found now (RFC 9051 6.3.9.7); INBOX is still there. */
  static void renamed(ImapStepBuilder turn, ImapCommand.Rename command) {
    if (!turn.state().isRev2() || command.from().equals("INBOX")) {
      turn.ok("RENAME completed");
      return;
    }
    turn.ask(
        ReadVisibleFolders.named(turn.account(), command.to()),
        (t, folders) -> {
          FolderTree tree = folders.tree();
          String name = tree.nameOf(command.to());
          t.send(ListHandler.line(t, tree, name) + ListHandler.oldName(t, command.from()));
          t.ok("RENAME completed");
        },
        (t, refusal) -> t.ok("RENAME completed"));
  }

  /** A name need not exist (RFC 3501 6.3.6), but it must be one that could. */
  static void subscribe(ImapStepBuilder turn, ImapCommand.Subscribe command) {
    Optional<String> wrong = wrongWith(command.mailbox());
    if (wrong.isPresent()) {
      turn.no(ImapResponseCode.CANNOT, wrong.get());
      return;
    }
    String name = command.mailbox();
    SharedFolderHandler.route(
        turn,
        t ->
            t.ask(
                new ImapEffect.Subscribe(t.account(), name),
                (u, done) -> u.ok("SUBSCRIBE completed")),
        (t, folders) -> SharedFolderHandler.subscribe(t, folders, name),
        name);
  }

  static void unsubscribe(ImapStepBuilder turn, ImapCommand.Unsubscribe command) {
    String name = command.mailbox();
    Consumer<ImapStepBuilder> own =
        t ->
            t.ask(
                new ImapEffect.Unsubscribe(t.account(), name),
                (u, done) -> u.ok("UNSUBSCRIBE completed"));
    SharedFolderHandler.route(
        turn, own, (t, folders) -> SharedFolderHandler.unsubscribe(t, folders, name, own), name);
  }

  /** Clients that keep mailboxes as directories refuse the whole account for one such name. */
  private static Optional<String> wrongWithLevels(String name) {
    List<String> levels = List.of(name.split(String.valueOf(Folders.DELIMITER), -1));
    return levels.contains(".") || levels.contains("..")
        ? Optional.of("A mailbox name must not have . or .. as a hierarchy level")
        : Optional.empty();
  }

  /** Why no mailbox can have a name; empty: one can. */
  private static Optional<String> wrongWith(String name) {
    if (name.isEmpty()) {
      return Optional.of("A mailbox name must not be empty");
    }
    if (name.length() > MAX_NAME_LENGTH) {
      return Optional.of("A mailbox name may have at most " + MAX_NAME_LENGTH + " characters");
    }
    if (List.of(name.split(String.valueOf(Folders.DELIMITER), -1)).contains("")) {
      return Optional.of("A mailbox name must not have an empty hierarchy level");
    }
    if (name.indexOf('*') >= 0 || name.indexOf('%') >= 0) {
      return Optional.of("A mailbox name must not contain the LIST wildcards * or %");
    }
    return Optional.empty();
  }
}
