package dev.staffetta.imap.session;

import dev.staffetta.imap.acl.AclRequest;
import dev.staffetta.imap.acl.FolderAccess;
import dev.staffetta.imap.acl.VisibleFolders;
import dev.staffetta.imap.reply.ImapFormatter;
import dev.staffetta.imap.reply.ImapResponseCode;
import dev.staffetta.model.Access;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.MailboxId;
import dev.staffetta.model.Rights;
import dev.staffetta.model.StoreMode;
import dev.staffetta.wire.SessionEffect;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Handles SETACL, DELETEACL, GETACL, LISTRIGHTS and MYRIGHTS (RFC 4314 3).
 *
 * <p>An identifier is an account's address; without a domain it is in the owner's. The owner's
 * rights and those of a team grant are always granted: they are shown, but cannot be removed here.
 */
final class AclHandler {
  /** Any of these allows MYRIGHTS (RFC 4314 4). */
  private static final Rights SHOW_OWN_RIGHTS = Rights.of("lrikxa");

  /** What the obsolete right d stands for (RFC 4314 2.1.1). */
  private static final Rights OBSOLETE_DELETE = Rights.of("d");

  private final String name;
  private final MailboxId mailbox;

  /** The owner's access, and then each grantee's. */
  private final List<Access> entries = new ArrayList<>();

  private AclHandler(String name, MailboxId mailbox, AccountId owner, List<Access> grants) {
    this.name = name;
    this.mailbox = mailbox;
    entries.add(Access.own(owner));
    entries.addAll(grants);
  }

  static void begin(ImapStepBuilder turn, AclRequest request) {
    turn.ask(
        ReadVisibleFolders.named(turn.account(), request.mailbox()),
        (t, folders) -> {
          if (request instanceof AclRequest.MyRights) {
            myRights(t, folders, request.mailbox());
          } else {
            RightsCheck.require(t, folders, request.mailbox(), Rights.ADMINISTER)
                .ifPresent(folder -> administer(t, folders, request, folder.id()));
          }
        });
  }

  /** Sends the MYRIGHTS response for a name, if the user may have it. */
  static boolean sendMyRights(ImapStepBuilder turn, VisibleFolders folders, String name) {
    Optional<Rights> rights =
        folders.find(name).map(FolderAccess::rights).filter(SHOW_OWN_RIGHTS::hasAny);
    rights.ifPresent(r -> turn.send("* MYRIGHTS " + turn.formatMailboxName(name) + " " + text(r)));
    return rights.isPresent();
  }

  private static void myRights(ImapStepBuilder turn, VisibleFolders folders, String name) {
    if (sendMyRights(turn, folders, name)) {
      turn.ok("MYRIGHTS completed");
    } else {
      turn.no(ImapResponseCode.NONEXISTENT, "No such mailbox");
    }
  }

  private static void administer(
      ImapStepBuilder turn, VisibleFolders folders, AclRequest request, MailboxId mailbox) {
    AccountId owner = folders.locate(request.mailbox()).orElseThrow().owner();
    turn.ask(
        new ReadGrants(owner),
        (t, grants) ->
            new AclHandler(request.mailbox(), mailbox, owner, grants).handle(t, request));
  }

  private void handle(ImapStepBuilder turn, AclRequest request) {
    if (request instanceof AclRequest.SetAcl set) {
      change(turn, set, "SETACL");
    } else if (request instanceof AclRequest.DeleteAcl delete) {
      change(
          turn,
          new AclRequest.SetAcl(name, delete.identifier(), StoreMode.REPLACE, Rights.NONE),
          "DELETEACL");
    } else if (request instanceof AclRequest.ListRights list) {
      listRights(turn, list.identifier());
    } else {
      getAcl(turn);
    }
  }

  private void getAcl(ImapStepBuilder turn) {
    StringBuilder line = new StringBuilder("* ACL " + turn.formatMailboxName(name));
    for (Access entry : entries) {
      Rights rights = entry.rightsOn(mailbox);
      if (!rights.isEmpty()) {
        line.append(' ')
            .append(ImapFormatter.astring(entry.user().address()))
            .append(' ')
            .append(text(rights));
      }
    }
    turn.send(line.toString());
    turn.ok("GETACL completed");
  }

  /** The reply does not depend on whether the account exists. No rights are tied together. */
  private void listRights(ImapStepBuilder turn, String identifier) {
    Rights always = entry(identifier).map(Access::accountRights).orElse(Rights.NONE);
    Rights optional = address(identifier).isPresent() ? Rights.ALL.minus(always) : Rights.NONE;
    StringBuilder line = new StringBuilder("* LISTRIGHTS " + turn.formatMailboxName(name));
    line.append(' ')
        .append(ImapFormatter.astring(identifier))
        .append(' ')
        .append(ImapFormatter.astring(text(always)));
    text(optional).chars().forEach(letter -> line.append(' ').append((char) letter));
    turn.send(line.toString());
    turn.ok("LISTRIGHTS completed");
  }

  private void change(ImapStepBuilder turn, AclRequest.SetAcl change, String command) {
    Optional<Access> entry = entry(change.identifier());
    Rights always = entry.map(Access::accountRights).orElse(Rights.NONE);
    if (!change.applyTo(always).has(always)) {
      turn.no(
          ImapResponseCode.CANNOT,
          entry.orElseThrow().isOwn()
              ? "The owner's rights cannot be removed"
              : "These rights come from a team grant, which only an administrator can change");
    } else if (entry.isPresent() && !entry.get().isOwn()) {
      store(turn, entry.get().user(), change, always, command);
    } else if (entry.isPresent() || change.applyTo(Rights.NONE).isEmpty()) {
      turn.ok(command + " completed");
    } else {
      addGrantee(turn, change, command);
    }
  }

  private void addGrantee(ImapStepBuilder turn, AclRequest.SetAcl change, String command) {
    Optional<AccountId> address = address(change.identifier());
    if (address.isEmpty()) {
      turn.no(
          ImapResponseCode.CANNOT,
          "The identifier must be a user's address; anyone, groups and negative rights are not"
              + " supported");
      return;
    }
    turn.ask(
        new FindGrantee(owner(), address.get()),
        (t, grantee) -> {
          if (grantee.isPresent()) {
            store(t, grantee.get(), change, Rights.NONE, command);
          } else {
            t.no(
                ImapResponseCode.CANNOT,
                "No such user, or sharing with that user's domain is not allowed");
          }
        });
  }

  private void store(
      ImapStepBuilder turn,
      AccountId grantee,
      AclRequest.SetAcl change,
      Rights always,
      String command) {
    turn.ask(
        new ChangeRights(turn.account(), mailbox, grantee, change, always),
        (t, done) -> t.ok(command + " completed"));
  }

  private AccountId owner() {
    return entries.get(0).user();
  }

  private Optional<Access> entry(String identifier) {
    return address(identifier)
        .flatMap(
            wanted ->
                entries.stream()
                    .filter(entry -> entry.user().address().equals(wanted.address()))
                    .findFirst());
  }

  /** The address that an identifier stands for, in its normal form (RFC 4314 2). */
  private Optional<AccountId> address(String identifier) {
    if (identifier.equals("anyone")
        || identifier.startsWith("-")
        || identifier.startsWith("@")
        || identifier.endsWith("@")) {
      return Optional.empty();
    }
    return Optional.of(
        new AccountId(identifier.contains("@") ? identifier : identifier + "@" + owner().domain()));
  }

  /** With the obsolete c and d, which a client of RFC 2086 looks for (RFC 4314 2.1.1). */
  private static String text(Rights rights) {
    return rights
        + (rights.has(Rights.CREATE) ? "c" : "")
        + (rights.hasAny(OBSOLETE_DELETE) ? "d" : "");
  }

  private record ReadGrants(AccountId owner)
      implements SessionEffect<ImapEnvironment, List<Access>> {
    @Override
    public CompletionStage<List<Access>> run(ImapEnvironment environment) {
      return environment.sharing().grantsBy(owner);
    }
  }

  private record FindGrantee(AccountId owner, AccountId address)
      implements SessionEffect<ImapEnvironment, Optional<AccountId>> {
    @Override
    public CompletionStage<Optional<AccountId>> run(ImapEnvironment environment) {
      return environment.sharing().findPrincipal(owner, address.mailAddress());
    }
  }

  /** The rights of a team grant are not stored with the folder, so that they end with the grant. */
  private record ChangeRights(
      AccountId actor, MailboxId mailbox, AccountId grantee, AclRequest.SetAcl change, Rights team)
      implements SessionEffect<ImapEnvironment, Boolean> {
    @Override
    public CompletionStage<Boolean> run(ImapEnvironment environment) {
      return environment
          .sharing()
          .changeRights(actor, mailbox, grantee, old -> change.applyTo(old).minus(team))
          .thenApply(done -> true);
    }
  }
}
