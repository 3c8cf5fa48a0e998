package dev.staffetta.admin.scim;

import dev.staffetta.account.password.RandomSecret;
import dev.staffetta.async.Stages;
import dev.staffetta.domain.registry.DomainRecords;
import dev.staffetta.domain.registry.DomainRecords.Batch;
import dev.staffetta.domain.registry.DomainRecords.StoredRecord;
import dev.staffetta.domain.registry.GroupPosting;
import dev.staffetta.model.ListPolicy;
import dev.staffetta.model.MailAddress;
import dev.staffetta.model.Refusal;
import dev.staffetta.ports.Aliases.Alias;
import dev.staffetta.ports.Directory;
import dev.staffetta.ports.DirectoryListing;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * The alias at a group's address, as one attempt at a change has read it.
 *
 * @param intent the fingerprint of a list that was written before its group
 */
record GroupList(
    Directory directory,
    DomainRecords records,
    MailAddress address,
    Optional<Alias> alias,
    StoredRecord intent,
    StoredRecord posting) {
  /** The list name by which an administrator gives an alias to a group. */
  static final String HANDOVER = "scim-handover";

  static CompletionStage<GroupList> read(
      Directory directory, DomainRecords records, MailAddress address) {
    return directory
        .listing()
        .aliases(
            DirectoryListing.Query.ALL
                .withDomain(address.domain())
                .withPrefix(address.toString())
                .withLimit(1))
        .thenCompose(
            page ->
                records
                    .get(List.of("creating-list/" + address, GroupPosting.recordName(address)))
                    .thenApply(
                        read ->
                            new GroupList(
                                directory,
                                records,
                                address,
                                page.items().stream().findFirst(),
                                read.get(0),
                                read.get(1))));
  }

  /** Whether a request wrote the alias, and has not written its group. */
  boolean isUnfinished() {
    return alias.isPresent()
        && alias
            .map(list -> fingerprint(list.policy(), list.targets()))
            .equals(intent.as(String.class));
  }

  boolean isFree() {
    return alias.isEmpty() || policy().name().equals(HANDOVER);
  }

  /** Keeps the settings that an administrator has given the list. */
  CompletionStage<Void> write(
      String oldName, String name, List<MailAddress> targets, boolean isNew) {
    ListPolicy old = policy();
    ListPolicy policy =
        new ListPolicy(
            old.posting(),
            old.senders(),
            old.addsListId(),
            isFree() || old.name().equals(oldName) ? name : old.name(),
            old.rewritesFrom());
    if (alias.equals(Optional.of(new Alias(address, targets, policy.unlessPlain())))) {
      return Stages.done();
    }
    return isNew
        ? Intents.run(
            records,
            intent.name(),
            fingerprint(policy, targets),
            () -> directory.setListPolicy(address, targets, policy))
        : directory.setListPolicy(address, targets, policy);
  }

  CompletionStage<?> remove() {
    return Refusal.unless(Refusal.Code.NONEXISTENT, directory.removeAlias(address));
  }

  /** Adds the list's records to the write of its group. */
  Batch commit(Batch batch) {
    if (posting.bytes().isEmpty()) {
      batch.put(posting.name(), policy().posting());
    }
    return batch.delete(intent.name());
  }

  Batch forget(Batch batch) {
    return batch.delete(intent.name()).delete(posting.name());
  }

  private ListPolicy policy() {
    return alias
        .map(Alias::policy)
        .orElseGet(
            () ->
                new ListPolicy(
                    posting.as(ListPolicy.Posting.class).orElse(ListPolicy.Posting.DOMAIN),
                    List.of(),
                    false,
                    "",
                    false));
  }

  private static String fingerprint(ListPolicy policy, List<MailAddress> targets) {
    return RandomSecret.digest(
        policy.name() + targets.stream().map(MailAddress::toString).distinct().sorted().toList());
  }
}
