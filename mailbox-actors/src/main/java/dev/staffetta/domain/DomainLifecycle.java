package dev.staffetta.domain;

import dev.staffetta.account.AccountAddressValidator;
import dev.staffetta.account.password.ImportedHashes;
import dev.staffetta.account.password.PasswordHash;
import dev.staffetta.domain.account.AccountLifecycle;
import dev.staffetta.domain.alias.AliasIndexMigration;
import dev.staffetta.domain.alias.ShardedAliasDomains;
import dev.staffetta.domain.entity.BulkDomainCreator;
import dev.staffetta.domain.entity.DomainCommand;
import dev.staffetta.domain.entity.DomainRequests;
import dev.staffetta.domain.entity.TwoStepChange;
import dev.staffetta.domain.listing.DirectoryKeysMigration;
import dev.staffetta.domain.registry.DomainRegistry;
import dev.staffetta.domain.registry.DomainRegistryCommand;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.ContentId;
import dev.staffetta.model.Refusal;
import dev.staffetta.ports.Directory.NewAccount;
import dev.staffetta.ports.DomainSettingsStore;
import dev.staffetta.sharding.EntityReply;
import dev.staffetta.store.Store;
import dev.staffetta.store.deleted.UndeleteKeys;
import dev.staffetta.store.erasure.Erasures;
import dev.staffetta.store.erasure.RestoreMarks;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;

/** Creates, imports and removes domains. */
record DomainLifecycle(
    Store store,
    DomainRequests requests,
    BulkDomainCreator newDomains,
    ShardedAliasDomains aliasDomains,
    AliasIndexMigration migration,
    DirectoryKeysMigration keysMigration,
    DomainSettingsStore settings,
    Erasures erasures) {
  /**
   * Creates a domain.
   *
   * @param restoreMark is present if a restore creates it; see {@link UndeleteKeys#restoredDomain}
   */
  CompletionStage<Void> add(String domain, Optional<byte[]> restoreMark) {
    ContentId operation = ContentId.random();
    return TwoStepChange.validate(() -> AccountAddressValidator.domain(domain))
        // A new cluster has nothing to migrate yet.
        .thenCompose(name -> migration.complete().thenApply(isComplete -> name))
        .thenCompose(
            name ->
                erasures.beforeDomainCreation(name, () -> isAbsent(name)).thenApply(done -> name))
        .thenCompose(name -> setRestoreMark(name, restoreMark).thenApply(done -> name))
        .thenCompose(
            name ->
                TwoStepChange.run(
                    askRegistry(replyTo -> new DomainRegistryCommand.Add(name, replyTo)),
                    () ->
                        requests.<Boolean>ask(
                            name, replyTo -> new DomainCommand.Create(operation, replyTo)),
                    new Refusal(
                        Refusal.Code.ALREADYEXISTS, "the domain " + name + " exists already")));
  }

  CompletionStage<Void> remove(String domain) {
    ContentId operation = ContentId.random();
    return TwoStepChange.validate(() -> AccountAddressValidator.domain(domain))
        .thenCompose(name -> aliasDomains.beforeRemoval(name).thenApply(done -> name))
        .thenCompose(
            name ->
                TwoStepChange.run(
                    requests
                        .<Boolean>ask(name, replyTo -> new DomainCommand.Remove(operation, replyTo))
                        .thenCompose(existed -> erase(name).thenApply(done -> existed)),
                    () -> askRegistry(replyTo -> new DomainRegistryCommand.Remove(name, replyTo)),
                    new Refusal(Refusal.Code.NONEXISTENT, "there is no domain " + name)));
  }

  CompletionStage<Set<AccountId>> importDomain(String domain, List<NewAccount> accounts) {
    Map<AccountId, BulkDomainCreator.InitialValues> initial = new LinkedHashMap<>();
    for (NewAccount one : accounts) {
      AccountAddressValidator.account(one.account().address())
          .filter(valid -> valid.domain().equals(domain))
          .ifPresent(
              valid ->
                  importedHash(one)
                      .ifPresent(
                          hash ->
                              initial.putIfAbsent(
                                  valid, new BulkDomainCreator.InitialValues(hash, one.quota()))));
    }
    return migration
        .complete()
        .thenCombine(keysMigration.isComplete(), Boolean::logicalAnd)
        .thenCompose(
            isMigrated ->
                isMigrated && !initial.isEmpty()
                    ? requests
                        .witnesses()
                        .recordHosted(domain)
                        .thenCompose(recorded -> setRestoreMark(domain, Optional.empty()))
                        .thenCompose(unmarked -> newDomains.create(domain, initial))
                    : CompletableFuture.completedStage(Set.of()));
  }

  private CompletionStage<Void> setRestoreMark(String domain, Optional<byte[]> mark) {
    return new RestoreMarks(store).set(domain, mark, () -> isAbsent(domain));
  }

  private CompletionStage<Void> erase(String domain) {
    return erasures.afterDomainRemoval(domain, () -> isAbsent(domain));
  }

  private CompletionStage<Boolean> isAbsent(String domain) {
    return Refusal.unless(Refusal.Code.NONEXISTENT, settings.current(domain))
        .thenApply(Optional::isEmpty);
  }

  private static Optional<PasswordHash> importedHash(NewAccount account) {
    return account.isHashed()
        ? ImportedHashes.parse(account.secret())
        : Optional.of(account.secret())
            .filter(AccountLifecycle::isValidPassword)
            .map(PasswordHash::weak);
  }

  /** The registry is kept up to date only for as long as lists are read from it. */
  private CompletionStage<Boolean> askRegistry(
      Function<ActorRef<EntityReply<Boolean>>, DomainRegistryCommand> command) {
    return keysMigration
        .isComplete()
        .thenCompose(
            isComplete ->
                isComplete
                    ? CompletableFuture.completedStage(false)
                    : requests
                        .shards()
                        .ask(
                            requests.shards().entity(DomainRegistry.TYPE, DomainRegistry.ID),
                            command));
  }
}
