package dev.staffetta.backup.restore;

import dev.staffetta.account.SavedAccount;
import dev.staffetta.backup.format.RecordTable;
import dev.staffetta.backup.proto.AccountOrigin;
import dev.staffetta.backup.proto.DomainMark;
import dev.staffetta.backup.proto.DomainOrigin;
import dev.staffetta.domain.SavedDomain;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.DomainSettings;
import dev.staffetta.model.MailboxId;
import dev.staffetta.store.deleted.StoredValues;
import dev.staffetta.store.deleted.UndeleteKeys;
import java.util.Optional;

/**
 * Describes a backup's accounts and domains so that a cluster can tell them from later ones of the
 * same name. Not thread-safe.
 */
final class SavedOrigins {
  /** An account's oldest folders are the least likely to be deleted. */
  private static final int MAX_MAILBOXES = 16;

  private final SavedCluster saved;
  private final boolean isOfOtherCluster;

  SavedOrigins(SavedCluster saved, boolean isOfOtherCluster) {
    this.saved = saved;
    this.isOfOtherCluster = isOfOtherCluster;
  }

  /** Empty if the backup has no such account. */
  Optional<AccountOrigin> of(AccountId id) {
    return saved
        .account(id)
        .flatMap(
            row ->
                SavedAccount.read(saved.of(id.key()).records(), id)
                    .map(
                        account ->
                            AccountOrigin.newBuilder()
                                .setKey(id.key())
                                .setAddress(row.address())
                                .addLineage(id.key() + " " + account.inboxUidValidity())
                                .addAllLineage(
                                    saved.data(id, RestoreMark.OF_ACCOUNT).getLineageList())
                                .setInboxUidValidity(account.inboxUidValidity())
                                .addAllMailboxes(
                                    row.folders().values().stream()
                                        .filter(number -> number != MailboxId.INBOX)
                                        .sorted()
                                        .limit(MAX_MAILBOXES)
                                        .toList())
                                .setIsOfOtherCluster(isOfOtherCluster)
                                .build()));
  }

  DomainOrigin of(SavedDomain domain) {
    String name = domain.name();
    RecordTable records = saved.of(name).records();
    long generation = StoredValues.counter(records.get(UndeleteKeys.domainGeneration(name)));
    return DomainOrigin.newBuilder()
        .setName(name)
        .setGeneration(
            RestoreMark.ofDomain(records.get(UndeleteKeys.restoredDomain(name)), generation)
                .map(DomainMark::getOrigin)
                .orElse(generation))
        .setIsOfOtherCluster(isOfOtherCluster)
        .setTenancy(domain.settings().get(DomainSettings.TENANCY).orElse(""))
        .build();
  }
}
