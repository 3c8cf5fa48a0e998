package dev.staffetta.account;

import dev.staffetta.account.proto.AccountProto;
import dev.staffetta.sharding.VersionedSerializer;

/** Serializes an account's events and snapshots as defined in {@code account.proto}. */
public final class AccountSerializer extends VersionedSerializer {
  private static final int IDENTIFIER = 7302;

  /** Made by Pekko. */
  public AccountSerializer() {
    super(IDENTIFIER);
    form(
        "created.1",
        AccountChange.Created.class,
        change ->
            AccountProto.Created.newBuilder()
                .setPasswordHash(change.passwordHash())
                .addAllFolders(change.folders().stream().map(AccountEncoding::folder).toList())
                .build(),
        AccountProto.Created.parser(),
        change ->
            new AccountChange.Created(
                change.getPasswordHash(),
                change.getFoldersList().stream().map(AccountEncoding::folder).toList()));
    form(
        "renewed.1",
        AccountChange.Renewed.class,
        change ->
            AccountProto.Renewed.newBuilder()
                .setEpoch(change.epoch())
                .setFirst(change.first())
                .build(),
        AccountProto.Renewed.parser(),
        change -> new AccountChange.Renewed(change.getEpoch(), change.getFirst()));
    form(
        "password-changed.1",
        AccountChange.PasswordChanged.class,
        change ->
            AccountProto.PasswordChanged.newBuilder()
                .setPasswordHash(change.passwordHash())
                .build(),
        AccountProto.PasswordChanged.parser(),
        change -> new AccountChange.PasswordChanged(change.getPasswordHash()));
    form(
        "quota-changed.1",
        AccountChange.QuotaChanged.class,
        change -> AccountEncoding.quota(change.octets()),
        AccountProto.QuotaChanged.parser(),
        change -> new AccountChange.QuotaChanged(AccountEncoding.quota(change)));
    form(
        "rewritten.1",
        AccountChange.Rewritten.class,
        change ->
            AccountProto.Rewritten.newBuilder()
                .setAccount(AccountEncoding.snapshot(change.state()))
                .setFirst(change.first())
                .setLast(change.last())
                .build(),
        AccountProto.Rewritten.parser(),
        change ->
            new AccountChange.Rewritten(
                AccountEncoding.snapshot(change.getAccount()),
                change.getFirst(),
                change.getLast()));
    form(
        "folder-created.1",
        AccountChange.FolderCreated.class,
        change ->
            AccountProto.FolderCreated.newBuilder()
                .setFolder(AccountEncoding.folder(change.folder()))
                .build(),
        AccountProto.FolderCreated.parser(),
        change -> new AccountChange.FolderCreated(AccountEncoding.folder(change.getFolder())));
    form(
        "folder-deleted.1",
        AccountChange.FolderDeleted.class,
        change -> AccountProto.FolderDeleted.newBuilder().setName(change.name()).build(),
        AccountProto.FolderDeleted.parser(),
        change -> new AccountChange.FolderDeleted(change.getName()));
    form(
        "folder-renamed.1",
        AccountChange.FolderRenamed.class,
        change ->
            AccountProto.FolderRenamed.newBuilder()
                .setFrom(change.from())
                .setTo(change.to())
                .build(),
        AccountProto.FolderRenamed.parser(),
        change -> new AccountChange.FolderRenamed(change.getFrom(), change.getTo()));
    form(
        "inbox-renamed.1",
        AccountChange.InboxRenamed.class,
        change ->
            AccountProto.InboxRenamed.newBuilder()
                .setFolder(AccountEncoding.folder(change.folder()))
                .build(),
        AccountProto.InboxRenamed.parser(),
        change -> new AccountChange.InboxRenamed(AccountEncoding.folder(change.getFolder())));
    form(
        "folder-arranged.1",
        AccountChange.FolderArranged.class,
        AccountEncoding::arranged,
        AccountProto.FolderArranged.parser(),
        AccountEncoding::arranged);
    form(
        "subscribed.1",
        AccountChange.Subscribed.class,
        change -> AccountProto.Subscribed.newBuilder().setName(change.name()).build(),
        AccountProto.Subscribed.parser(),
        change -> new AccountChange.Subscribed(change.getName()));
    form(
        "unsubscribed.1",
        AccountChange.Unsubscribed.class,
        change -> AccountProto.Unsubscribed.newBuilder().setName(change.name()).build(),
        AccountProto.Unsubscribed.parser(),
        change -> new AccountChange.Unsubscribed(change.getName()));
    form(
        "chore-done.1",
        AccountChange.ChoreDone.class,
        change ->
            AccountProto.ChoreDone.newBuilder()
                .setChore(AccountEncoding.chore(change.chore()))
                .build(),
        AccountProto.ChoreDone.parser(),
        change -> new AccountChange.ChoreDone(AccountEncoding.chore(change.getChore())));
    form(
        "recipients-submitted.1",
        AccountChange.RecipientsSubmitted.class,
        change -> AccountEncoding.submitted(change.slot(), change.recipients()),
        AccountProto.RecipientsSubmitted.parser(),
        change -> new AccountChange.RecipientsSubmitted(change.getSlot(), change.getRecipients()));
    form(
        "logins-changed.1",
        AccountChange.LoginsChanged.class,
        change ->
            LoginsEncoding.logins(change.logins()).toBuilder()
                .setEndsPushSubscriptions(change.endsPushSubscriptions())
                .build(),
        AccountProto.Logins.parser(),
        logins ->
            new AccountChange.LoginsChanged(
                LoginsEncoding.logins(logins), logins.getEndsPushSubscriptions()));
    form(
        "maildrop-locked.1",
        AccountChange.MaildropLocked.class,
        change -> AccountEncoding.maildropLocked(change.lease()),
        AccountProto.MaildropLocked.parser(),
        change -> new AccountChange.MaildropLocked(AccountEncoding.maildropLease(change)));
    form(
        "maildrop-unlocked.1",
        AccountChange.MaildropUnlocked.class,
        change -> AccountProto.MaildropUnlocked.getDefaultInstance(),
        AccountProto.MaildropUnlocked.parser(),
        change -> new AccountChange.MaildropUnlocked());
    form(
        "operation-done.1",
        AccountChange.OperationDone.class,
        change -> AccountEncoding.operation(change.operation(), change.number()),
        AccountProto.OperationDone.parser(),
        change ->
            new AccountChange.OperationDone(AccountEncoding.operation(change), change.getNumber()));
    form(
        "removed.1",
        AccountChange.Removed.class,
        change -> AccountProto.Removed.getDefaultInstance(),
        AccountProto.Removed.parser(),
        change -> new AccountChange.Removed());
    form(
        "snapshot.1",
        AccountState.class,
        AccountEncoding::snapshot,
        AccountProto.Snapshot.parser(),
        AccountEncoding::snapshot);
  }
}
