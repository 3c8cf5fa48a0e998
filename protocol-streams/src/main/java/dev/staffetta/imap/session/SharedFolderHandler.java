package dev.staffetta.imap.session;

import dev.staffetta.imap.acl.FolderAccess;
import dev.staffetta.imap.acl.OtherUsersNamespace;
import dev.staffetta.imap.acl.VisibleFolders;
import dev.staffetta.imap.acl.VisibleFolders.Location;
import dev.staffetta.imap.grammar.ImapCommand;
import dev.staffetta.imap.reply.ImapResponseCode;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.FolderTree;
import dev.staffetta.model.MailboxId;
import dev.staffetta.model.Rights;
import dev.staffetta.ports.SharedSubscriptions;
import dev.staffetta.wire.PendingEffect.Continuation;
import dev.staffetta.wire.SessionEffect;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Handles CREATE, DELETE, RENAME, SUBSCRIBE and UNSUBSCRIBE of other users' folders. */
final class SharedFolderHandler {
  private SharedFolderHandler() {}

  /** Goes on one way if all names are in the user's own account, and the other way if not. */
  static void route(
      ImapStepBuilder turn,
      Consumer<ImapStepBuilder> own,
      Continuation<ImapStepBuilder, VisibleFolders> shared,
      String... names) {
    if (Stream.of(names).noneMatch(OtherUsersNamespace::contains)) {
      own.accept(turn);
      return;
    }
    turn.ask(
        ReadVisibleFolders.named(turn.account(), names),
        (t, folders) -> {
          if (Stream.of(names).anyMatch(folders::isShared)) {
            shared.resume(t, folders);
          } else {
            own.accept(t);
          }
        });
  }

  /** The refusal is the same whether or not the parent, or its account, exists. */
  static void create(ImapStepBuilder turn, VisibleFolders folders, String name, boolean hasUse) {
    Optional<Location> place = creatable(folders, name);
    if (place.isEmpty()) {
      refuseCreation(turn);
    } else if (hasUse) {
      turn.no(ImapResponseCode.USEATTR, "Only its owner can give a mailbox a special use");
    } else {
      turn.ask(
          new ImapEffect.CreateMailbox(place.get().owner(), place.get().name(), Optional.empty()),
          (t, mailbox) -> MailboxManagementHandler.created(t, name, mailbox));
    }
  }

  static void delete(ImapStepBuilder turn, VisibleFolders folders, String name) {
    RightsCheck.require(turn, folders, name, Rights.DELETE_FOLDER)
        .ifPresent(
            folder ->
                turn.ask(
                    new DeleteById(folders.locate(name).orElseThrow().name(), folder.id()),
                    (t, done) -> MailboxManagementHandler.deleted(t, Optional.of(folder.id()))));
  }

  /** Needs x on the folder and k on its new parent; its inferiors go with it (RFC 4314 4). */
  static void rename(ImapStepBuilder turn, VisibleFolders folders, ImapCommand.Rename command) {
    Optional<Location> from = folders.locate(command.from());
    boolean isMovableParent =
        from.filter(
                source ->
                    source.account().access().accountRights().has(Rights.DELETE_FOLDER)
                        && source.account().tree().folders().containsKey(source.name()))
            .isPresent();
    if (!isMovableParent
        && RightsCheck.require(turn, folders, command.from(), Rights.DELETE_FOLDER).isEmpty()) {
      return;
    }
    Location source = from.orElseThrow();
    Optional<Location> target = creatable(folders, command.to());
    if (target.isEmpty()) {
      refuseCreation(turn);
    } else if (!source.account().access().isOwn() && SharedFolderTrash.isInOwnTrash(target.get())) {
      turn.ask(new SharedFolderTrash(source), (t, name) -> trashed(t, command, source, name));
    } else if (!target.get().owner().equals(source.owner())) {
      turn.no(
          ImapResponseCode.CANNOT,
          "A mailbox cannot be renamed into another account; move its messages instead");
    } else if (source.name().equals("INBOX")) {
      // It would move the messages into a new mailbox, which has the rights of its parent.
      turn.no(ImapResponseCode.CANNOT, "Only its owner can rename an INBOX");
    } else {
      turn.ask(
          new ImapEffect.RenameMailbox(source.owner(), source.name(), target.get().name()),
          (t, done) -> MailboxManagementHandler.renamed(t, command));
    }
  }

  private static void trashed(
      ImapStepBuilder turn, ImapCommand.Rename command, Location source, Optional<String> name) {
    if (name.isPresent()) {
      String shown = OtherUsersNamespace.rootOf(source.owner()) + FolderTree.DELIMITER + name.get();
      MailboxManagementHandler.renamed(turn, new ImapCommand.Rename(command.from(), shown));
      return;
    }
    if (turn.state()
        .selection()
        .map(SelectedMailbox::id)
        .filter(id -> source.account().tree().mailbox(source.name()).equals(Optional.of(id)))
        .isPresent()) {
      turn.unselect();
    }
    turn.ok("RENAME completed");
  }

  /** A listed parent has no subscription of its own; clients subscribe to those too. */
  static void subscribe(ImapStepBuilder turn, VisibleFolders folders, String name) {
    Optional<FolderAccess> folder = folders.find(name).filter(FolderAccess::isVisible);
    if (folder.isPresent()) {
      turn.ask(
          new SetSubscription(turn.account(), folder.get().id(), true),
          (t, done) -> t.ok("SUBSCRIBE completed"));
    } else if (folders.tree().hasChildren(name)) {
      turn.ok("SUBSCRIBE completed");
    } else {
      turn.no(ImapResponseCode.NONEXISTENT, "No such mailbox");
    }
  }

  /** Needs no rights; {@code then} drops the name from the account's own subscriptions. */
  static void unsubscribe(
      ImapStepBuilder turn, VisibleFolders folders, String name, Consumer<ImapStepBuilder> then) {
    Optional<FolderAccess> folder = folders.find(name).filter(FolderAccess::isVisible);
    if (folder.isPresent()) {
      turn.ask(
          new SetSubscription(turn.account(), folder.get().id(), false),
          (t, done) -> then.accept(t));
    } else {
      then.accept(turn);
    }
  }

  private static Optional<Location> creatable(VisibleFolders folders, String name) {
    return folders.locate(name).filter(place -> place.account().mayCreate(place.name()));
  }

  private static void refuseCreation(ImapStepBuilder turn) {
    turn.no(ImapResponseCode.NOPERM, "Permission denied: this needs the right \"k\" on the parent");
  }

  /** Deletes the very mailbox on which the rights were checked, even if it was just renamed. */
  private record DeleteById(String name, MailboxId mailbox)
      implements SessionEffect<ImapEnvironment, Boolean> {
    @Override
    public CompletionStage<Boolean> run(ImapEnvironment environment) {
      return environment.folders().destroy(mailbox.account(), name, Optional.of(mailbox), true);
    }
  }

  private record SetSubscription(AccountId user, MailboxId mailbox, boolean isSubscribed)
      implements SessionEffect<ImapEnvironment, Boolean> {
    @Override
    public CompletionStage<Boolean> run(ImapEnvironment environment) {
      return SharedSubscriptions.set(environment.accountData(), user, mailbox, isSubscribed);
    }
  }
}
