package dev.staffetta.undelete;

import dev.staffetta.async.Stages;
import dev.staffetta.domain.ShardedDirectory;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.Refusal;
import dev.staffetta.model.Suspension;
import dev.staffetta.sievefilter.FilterSettingsStore;
import dev.staffetta.store.deleted.proto.UndeleteProto.RemovedAccount;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Saves and restores a domain's data about an account, which is deleted when the account is
 * removed: its address, forwarding and suspension, whether it has filters, and the aliases and
 * lists that name it.
 */
record DomainListings(
    ShardedDirectory directory, FilterSettingsStore filters, RemovedRouting routing) {
  CompletionStage<RemovedAccount.Builder> save(AccountId account) {
    RemovedAccount.Builder record = RemovedAccount.newBuilder().setAddress(account.address());
    return routing
        .save(account, record)
        .thenCompose(
            done ->
                Refusal.unless(
                    Refusal.Code.NONEXISTENT, directory.identities().suspensions().of(account)))
        .thenApply(
            found -> {
              found
                  .flatMap(suspension -> suspension)
                  .ifPresent(
                      suspension ->
                          record
                              .getSuspensionBuilder()
                              .setDefersMail(suspension.defersMail())
                              .setByOperator(suspension.isByOperator())
                              .addAllEntries(suspension.storedEntries()));
              return record;
            });
  }

  /**
   * Registers an account at the address of its id, and returns descriptions of what could not be
   * restored. Idempotent.
   *
   * @param hasSameAddress if false, its forwarding and aliases are not restored
   */
  CompletionStage<List<String>> restore(
      AccountId account, RemovedAccount record, boolean hasSameAddress) {
    return directory
        .registrar()
        .list(account)
        .thenCompose(listed -> restoreSuspension(account, record))
        .thenCompose(suspended -> filters.announce(account))
        .thenCompose(
            announced ->
                hasSameAddress
                    ? routing.restore(account, record)
                    : CompletableFuture.completedStage(RemovedRouting.describe(record)));
  }

  private CompletionStage<?> restoreSuspension(AccountId account, RemovedAccount record) {
    RemovedAccount.Suspension saved = record.getSuspension();
    return record.hasSuspension()
        ? directory
            .identities()
            .suspensions()
            .suspend(
                account,
                Suspension.fromStored(
                    saved.getDefersMail(), saved.getByOperator(), saved.getEntriesList()))
        : Stages.done();
  }
}
