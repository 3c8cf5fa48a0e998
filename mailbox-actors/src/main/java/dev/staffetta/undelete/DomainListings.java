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
 * Saves and restores what a domain knows of an account, which goes when the account is removed: its
 * address, forwarding and suspension, whether it has filters, and the aliases and lists that name
 * it.
 */
record DomainListings(
    ShardedDirectory directory, FilterSettingsStore filters, RemovedRouting routing) {
  CompletionStage<RemovedAccount.Builder> save(AccountId account) {
    RemovedAccount.Builder record = RemovedAccount.newBuilder().setAddress(account.address());
    return routing
        .save(account, record)
        .thenCompose(
            done ->
                Stages.unless(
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
                              .setByOperator(suspension.isByOperator()));
              return record;
            });
  }

  /**
   * Lists an account at the address of its id, and returns what did not come back. May be repeated.
   *
   * @param hasSameAddress otherwise its forwarding and aliases are not restored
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
            .suspend(account, new Suspension(saved.getDefersMail(), saved.getByOperator()))
        : Stages.done();
  }
}
