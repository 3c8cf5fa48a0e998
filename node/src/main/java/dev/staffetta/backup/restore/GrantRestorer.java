package dev.staffetta.backup.restore;

import static dev.staffetta.backup.source.Blocking.await;

import dev.staffetta.backup.proto.GrantStep;
import dev.staffetta.model.Access;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.FolderTree;
import dev.staffetta.model.MailboxId;
import dev.staffetta.model.Rights;
import dev.staffetta.model.TeamGrant;
import dev.staffetta.system.MailSystem;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Adds a backup's grant to a running cluster, if both of its accounts are there. Blocks. */
record GrantRestorer(MailSystem mail) {
  /** Whether it was added. */
  boolean restore(GrantStep step) {
    Optional<AccountId> owner = find(step.getOwner());
    Optional<AccountId> grantee = find(step.getGrantee());
    if (owner.isEmpty() || grantee.isEmpty()) {
      return false;
    }
    Optional<TeamGrant> team =
        Optional.of(new TeamGrant(step.getIsReadOnly(), step.getMaySendAs()))
            .filter(any -> step.getIsTeamGrant());
    return await(
        mail.sharing()
            .restore(new Access(owner.get(), grantee.get(), team, folders(step, owner.get()))));
  }

  /** A recreated account's folders have their old names; any other's have their old numbers. */
  private Map<Long, Rights> folders(GrantStep step, AccountId owner) {
    FolderTree tree = await(mail.folders().tree(owner));
    Map<Long, Rights> rights = new HashMap<>();
    for (GrantStep.Folder saved : step.getFoldersList()) {
      Optional<MailboxId> mailbox =
          step.getOwner().getRecreatedAs().isEmpty()
              ? tree.folders().values().stream()
                  .flatMap(folder -> folder.mailbox().stream())
                  .filter(id -> id.number() == saved.getMailbox())
                  .findAny()
              : tree.mailbox(saved.getName());
      mailbox.ifPresent(id -> rights.put(id.number(), Rights.of(saved.getRights())));
    }
    return rights;
  }

  /** The very account of the backup; never another one that has its address now. */
  private Optional<AccountId> find(GrantStep.Party party) {
    if (!party.getRecreatedAs().isEmpty()) {
      return await(
          mail.directory().findAccount(new AccountId(party.getRecreatedAs()).mailAddress()));
    }
    AccountId saved = AccountId.ofKey(party.getKey());
    return await(mail.sharing().principal(saved, saved))
        .filter(found -> await(mail.sharing().incarnation(found)) == party.getIncarnation());
  }
}
