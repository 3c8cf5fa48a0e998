package dev.staffetta.domain;

import dev.staffetta.account.Account;
import dev.staffetta.account.AccountAddressValidator;
import dev.staffetta.account.AccountCommand;
import dev.staffetta.account.BulkAccountCreator;
import dev.staffetta.account.CredentialStore;
import dev.staffetta.account.auth.AccountLocator;
import dev.staffetta.account.auth.CredentialTags;
import dev.staffetta.account.auth.SessionRevoker;
import dev.staffetta.account.password.ImportedHashes;
import dev.staffetta.account.password.PasswordHash;
import dev.staffetta.account.password.PasswordVerifier;
import dev.staffetta.dkim.DkimAlgorithm;
import dev.staffetta.domain.account.AccountAddresses;
import dev.staffetta.domain.account.AccountRegistrar;
import dev.staffetta.domain.account.AccountRenamer;
import dev.staffetta.domain.account.ShardedSuspensions;
import dev.staffetta.domain.alias.AliasGrants;
import dev.staffetta.domain.alias.AliasIndex;
import dev.staffetta.domain.alias.AliasIndexMigration;
import dev.staffetta.domain.alias.DefaultPostmaster;
import dev.staffetta.domain.alias.SendAsResolver;
import dev.staffetta.domain.alias.ShardedAliasDomains;
import dev.staffetta.domain.alias.ShardedAliases;
import dev.staffetta.domain.dkim.ShardedDkimKeys;
import dev.staffetta.domain.entity.AddressResolution;
import dev.staffetta.domain.entity.BulkDomainCreator;
import dev.staffetta.domain.entity.Domain;
import dev.staffetta.domain.entity.DomainCommand;
import dev.staffetta.domain.entity.DomainRequests;
import dev.staffetta.domain.listing.DirectoryKeysMigration;
import dev.staffetta.domain.listing.LegacyDirectoryListing;
import dev.staffetta.domain.listing.StoredDirectoryListing;
import dev.staffetta.domain.recipient.AccountLookupCache;
import dev.staffetta.domain.recipient.RecipientResolver;
import dev.staffetta.domain.registry.DomainRegistry;
import dev.staffetta.domain.registry.DomainRegistryCommand;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.ContentId;
import dev.staffetta.model.ListPolicy;
import dev.staffetta.model.LogoutReason;
import dev.staffetta.model.MailAddress;
import dev.staffetta.model.Refusal;
import dev.staffetta.ports.Directory;
import dev.staffetta.ports.DirectoryListing;
import dev.staffetta.ports.DomainSettingsStore;
import dev.staffetta.ports.Identities;
import dev.staffetta.ports.Quotas;
import dev.staffetta.ports.Suspensions;
import dev.staffetta.sharding.EntityReply;
import dev.staffetta.sharding.EntitySharding;
import dev.staffetta.sharding.RollingUpgradeGate;
import dev.staffetta.store.Store;
import java.time.Clock;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Sink;

/**
 * {@link Directory} over the domain and account entities.
 *
 * <p>A change to two entities cannot be atomic. The invariant is: <i>whatever exists is listed</i>.
 * An addition is listed first and then created; a removal is deleted first and then unlisted. A
 * crash in between leaves a listed entry that does not exist, which an administrator can see and
 * complete by repeating the call: it runs both steps, and reports ALREADYEXISTS or NONEXISTENT only
 * if neither had anything to do. The step at the entity itself carries an id, so that a duplicate
 * is recognized; the list's reply may then be wrong, which does not matter.
 */
public final class ShardedDirectory implements Directory {
  private static final int MAX_PASSWORD_LENGTH = 1024;

  private final EntitySharding shards;
  private final PasswordVerifier passwords;
  private final SessionRevoker revocations;
  private final BulkAccountCreator newAccounts;
  private final BulkDomainCreator newDomains;
  private final RecipientResolver recipients;
  private final Quotas quotas;
  private final ChangeListener memories;
  private final AliasIndex index;
  private final DefaultPostmaster defaultPostmaster;
  private final SendAsResolver sendAs;
  private final AliasIndexMigration migration;
  private final ShardedAliases aliases;
  private final DirectoryKeysMigration keysMigration;
  private final DirectoryListing listing;
  private final Materializer materializer;
  private final ShardedDkimKeys dkimKeys;
  private final AccountAddresses addresses;
  private final DomainSettingsStore domainSettings;
  private final AccountRegistrar registrar;
  private final AccountRenamer renamer;
  private final ShardedAliasDomains aliasDomains;
  private final Suspensions suspensions;

  /** What is known of a name's owner beside his accounts and mail, and is not the next one's. */
  public interface ChangeListener {
    /** Forgets what is known of a domain that is gone. May be repeated. */
    CompletionStage<Done> forgetDomain(String domain);

    /** Forgets what is known of an account's password. May be repeated. */
    CompletionStage<Void> beforePasswordChange(AccountId account);

    /** Called before an account is removed; says whether it is to be kept for undelete. */
    CompletionStage<Boolean> beforeRemoval(AccountId account);

    /** Told of each account that has another quota, or other aliases that lead to it. */
    void changed(AccountId account);
  }

  public ShardedDirectory(
      ActorSystem<?> system,
      Store store,
      EntitySharding shards,
      PasswordVerifier passwords,
      SessionRevoker revocations,
      BulkAccountCreator newAccounts,
      RecipientResolver recipients,
      AccountAddresses addresses,
      DomainSettingsStore domainSettings,
      Quotas quotas,
      Optional<MailAddress> postmaster,
      ChangeListener memories) {
    this.shards = shards;
    this.passwords = passwords;
    this.revocations = revocations;
    this.newAccounts = newAccounts;
    this.newDomains = new BulkDomainCreator(system, newAccounts);
    this.recipients = recipients;
    this.quotas = quotas;
    this.memories = memories;
    this.materializer = Materializer.matFromSystem(system);
    AliasGrants grants = new AliasGrants(store, recipients);
    this.defaultPostmaster = new DefaultPostmaster(store, postmaster);
    this.index = new AliasIndex(store, shards, recipients, grants, materializer);

    this.aliases =
        new ShardedAliases(shards, recipients, index, grants, new RollingUpgradeGate(system));
    this.keysMigration = new DirectoryKeysMigration(system, store);
    this.listing =
        new StoredDirectoryListing(
            store, keysMigration, new LegacyDirectoryListing(shards, this, materializer));
    this.migration =
        new AliasIndexMigration(
            store, listing, new RollingUpgradeGate(system), index, materializer);
    this.sendAs =
        new SendAsResolver(
            recipients, domainSettings, listing, migration, grants, defaultPostmaster);
    keysMigration.start();
    this.dkimKeys = new ShardedDkimKeys(shards, Clock.systemUTC());
    this.addresses = addresses;
    this.domainSettings = domainSettings;
    RollingUpgradeGate gate = new RollingUpgradeGate(system);
    DomainRequests requests = new DomainRequests(shards);
    this.registrar =
        new AccountRegistrar(
            store,
            shards,
            addresses,
            gate,
            account -> withIndex(() -> index.beforeCreation(account)));
    this.renamer =
        new AccountRenamer(
            requests,
            addresses,
            index,
            grants,
            defaultPostmaster,
            migration,
            revocations,
            Clock.systemUTC());
    this.aliasDomains = new ShardedAliasDomains(requests, domainSettings, gate);
    this.suspensions = new ShardedSuspensions(requests, domainSettings, renamer, revocations, gate);
    renamer.start();
  }

  /** Renames, suspensions and alias domains. */
  public Identities identities() {
    return new Identities(renamer, suspensions, aliasDomains);
  }

  /** Lists accounts in their domains. */
  public AccountRegistrar registrar() {
    return registrar;
  }

  @Override
  public CompletionStage<Void> addDomain(String domain) {
    ContentId operation = ContentId.random();
    return checked(() -> AccountAddressValidator.domain(domain))
        // A new cluster has nothing to migrate yet.
        .thenCompose(name -> migration.complete().thenApply(isComplete -> name))
        .thenCompose(
            name ->
                either(
                    names(replyTo -> new DomainRegistryCommand.Add(name, replyTo)),
                    () -> domain(name, replyTo -> new DomainCommand.Create(operation, replyTo)),
                    new Refusal(
                        Refusal.Code.ALREADYEXISTS, "the domain " + name + " exists already")));
  }

  @Override
  public CompletionStage<List<String>> domains() {
    return DirectoryListing.all(DirectoryListing.Query.ALL, listing::domains)
        .runWith(Sink.seq(), materializer);
  }

  @Override
  public DirectoryListing listing() {
    return listing;
  }

  @Override
  public CompletionStage<Void> removeDomain(String domain) {
    ContentId operation = ContentId.random();
    return checked(() -> AccountAddressValidator.domain(domain))
        .thenCompose(name -> aliasDomains.beforeRemoval(name).thenApply(done -> name))
        .thenCompose(
            name ->
                either(
                    domain(name, replyTo -> new DomainCommand.Remove(operation, replyTo))
                        .thenCompose(did -> memories.forgetDomain(name).thenApply(done -> did)),
                    () -> names(replyTo -> new DomainRegistryCommand.Remove(name, replyTo)),
                    new Refusal(Refusal.Code.NONEXISTENT, "there is no domain " + name)));
  }

  @Override
  public CompletionStage<Void> addAccount(AccountId account, String password) {
    ContentId operation = ContentId.random();
    return checked(
            () -> {
              AccountAddressValidator.requireValid(account);
              return requirePassword(password);
            })
        .thenCompose(valid -> passwords.hash(account, valid))
        .thenCompose(
            hash ->
                addAccount(
                    account,
                    listed ->
                        account(
                            listed,
                            replyTo ->
                                new AccountCommand.Create(operation, hash.toString(), replyTo))));
  }

  @Override
  public CompletionStage<Void> addAccountWithFastHash(AccountId account, String password) {
    return checked(
            () -> {
              AccountAddressValidator.requireValid(account);
              return PasswordHash.weak(requirePassword(password));
            })
        .thenCompose(hash -> addAccount(account, listed -> newAccounts.create(listed, hash)));
  }

  @Override
  public CompletionStage<Void> importAccount(AccountId account, String passwordHash) {
    return addAccountWithHash(account, () -> ImportedHashes.require(passwordHash));
  }

  @Override
  public CompletionStage<Void> restoreAccount(AccountId account, String passwordHash) {
    return addAccountWithHash(account, () -> ImportedHashes.requireStored(passwordHash));
  }

  private CompletionStage<Void> addAccountWithHash(
      AccountId account, Supplier<PasswordHash> parse) {
    return checked(
            () -> {
              AccountAddressValidator.requireValid(account);
              return parse.get();
            })
        .thenCompose(hash -> addAccount(account, listed -> newAccounts.create(listed, hash)));
  }

  @Override
  public CompletionStage<Set<AccountId>> importDomain(String domain, List<NewAccount> accounts) {
    Map<AccountId, PasswordHash> hashes = new LinkedHashMap<>();
    for (NewAccount one : accounts) {
      AccountAddressValidator.account(one.account().address())
          .filter(valid -> valid.domain().equals(domain))
          .ifPresent(valid -> importedHash(one).ifPresent(hash -> hashes.putIfAbsent(valid, hash)));
    }
    return migration
        .complete()
        .thenCombine(keysMigration.isComplete(), Boolean::logicalAnd)
        .thenCompose(
            isMigrated ->
                isMigrated && !hashes.isEmpty()
                    ? newDomains.create(domain, hashes)
                    : CompletableFuture.completedStage(Set.of()));
  }

  private static Optional<PasswordHash> importedHash(NewAccount account) {
    return account.isHashed()
        ? ImportedHashes.parse(account.secret())
        : Optional.of(account.secret())
            .filter(ShardedDirectory::isValidPassword)
            .map(PasswordHash::weak);
  }

  private CompletionStage<Void> addAccount(
      AccountId account, Function<AccountId, CompletionStage<Boolean>> create) {
    return withIndex(() -> index.beforeCreation(account))
        .thenCompose(done -> registrar.listNew(account.address()))
        .thenCompose(
            listed ->
                either(
                    CompletableFuture.completedStage(listed.isNew()),
                    () -> create.apply(listed.account()),
                    new Refusal(
                        Refusal.Code.ALREADYEXISTS, "the account " + account + " exists already")));
  }

  /** Skipped during an upgrade, when a domain's node may not know how to drop a target. */
  private CompletionStage<Void> withIndex(Supplier<CompletionStage<Void>> step) {
    return migration
        .complete()
        .thenCompose(
            isComplete -> isComplete ? step.get() : CompletableFuture.completedStage(null));
  }

  @Override
  public CompletionStage<List<AccountId>> accounts(String domain) {
    return checked(() -> AccountAddressValidator.domain(domain))
        .thenCompose(
            name -> shards.ask(shards.entity(Domain.TYPE, name), DomainCommand.ListAccounts::new))
        .thenApply(
            localParts ->
                localParts.stream()
                    .map(entry -> DomainCommand.ListAccounts.parse(entry, domain))
                    .toList());
  }

  @Override
  public CompletionStage<Optional<AccountId>> findAccount(MailAddress address) {
    return addresses
        .byAddress(address)
        .thenApply(found -> found.map(AccountLocator.LocatedAccount::account));
  }

  @Override
  public CompletionStage<AccountId> withCurrentAddress(AccountId account) {
    return addresses.withCurrentAddress(account);
  }

  @Override
  public CompletionStage<Boolean> isSuspended(AccountId account) {
    return addresses
        .byKey(account)
        .thenApply(found -> found.filter(AccountLocator.LocatedAccount::isSuspended).isPresent());
  }

  @Override
  public CompletionStage<List<MailAddress>> aliasDomainAddresses(AccountId account) {
    return domainSettings
        .cached(account.domain())
        .thenApply(
            settings ->
                settings.aliasDomains().stream()
                    .map(domain -> new MailAddress(account.localPart(), domain))
                    .toList());
  }

  @Override
  public CompletionStage<Void> setPassword(AccountId account, String password) {
    return checked(
            () -> {
              AccountAddressValidator.requireValid(account);
              return requirePassword(password);
            })
        .thenCompose(valid -> passwords.hash(account, valid))
        .thenCompose(
            hash ->
                memories
                    .beforePasswordChange(account)
                    .thenCompose(done -> changePassword(account, hash)))
        .thenAccept(
            done ->
                revocations.revoke(
                    account, CredentialTags.ofOwnPassword(), LogoutReason.PASSWORD_CHANGED));
  }

  private CompletionStage<Done> changePassword(AccountId account, PasswordHash hash) {
    return shards.ask(
        shards.entity(Account.TYPE, account.key()),
        replyTo -> new AccountCommand.ChangePassword(hash.toString(), Optional.empty(), replyTo));
  }

  @Override
  public CompletionStage<Quota> quota(AccountId account) {
    return quotas.quota(account);
  }

  @Override
  public CompletionStage<Boolean> hasRoom(AccountId account, long octets) {
    return quotas.hasRoom(account, octets);
  }

  @Override
  public CompletionStage<Void> setQuota(AccountId account, OptionalLong octets) {
    return quotas.setQuota(account, octets).thenRun(() -> memories.changed(account));
  }

  @Override
  public CompletionStage<Optional<LastLogin>> lastLogin(AccountId account) {
    return CredentialStore.last(shards, account);
  }

  @Override
  public CompletionStage<Void> removeAccount(AccountId account) {
    return checked(
            () -> {
              AccountAddressValidator.requireValid(account);
              return account;
            })
        .thenCompose(renamer::settled)
        .thenCompose(
            valid ->
                memories.beforeRemoval(valid).thenCompose(isKept -> removeAccount(valid, isKept)))
        // Also when it takes longer than anybody waits: the removal goes on by itself.
        .whenComplete(
            (done, failure) ->
                revocations.revoke(
                    account, failure == null ? LogoutReason.REMOVED : LogoutReason.REVOKED))
        .thenCompose(done -> AccountLookupCache.awaitLeaseExpiry());
  }

  private CompletionStage<Void> removeAccount(AccountId account, boolean isKept) {
    ContentId operation = ContentId.random();
    return defaultPostmaster
        .beforeLeaving(account, true)
        .thenCompose(noted -> withIndex(() -> index.beforeRemoval(account)))
        .thenCompose(
            done ->
                either(
                    account(
                        account,
                        replyTo ->
                            isKept
                                ? new AccountCommand.Retain(operation, replyTo)
                                : new AccountCommand.Remove(operation, replyTo)),
                    () ->
                        domain(
                            account.domain(),
                            replyTo ->
                                new DomainCommand.RemoveAccount(
                                    account.localPart(), account.key(), replyTo)),
                    new Refusal(Refusal.Code.NONEXISTENT, "there is no account " + account)));
  }

  /** Changes an alias, and has all accounts told that it led to, or leads to now. */
  private <T> CompletionStage<T> telling(MailAddress alias, Supplier<CompletionStage<T>> change) {
    return targets(alias)
        .thenCompose(
            before ->
                change
                    .get()
                    .thenCompose(
                        answer ->
                            targets(alias)
                                .thenApply(
                                    after -> {
                                      Stream.concat(before.stream(), after.stream())
                                          .distinct()
                                          .forEach(this::notifyOwner);
                                      return answer;
                                    })));
  }

  private void notifyOwner(MailAddress target) {
    recipients.resolve(target).thenAccept(found -> found.owner().ifPresent(memories::changed));
  }

  /** Where an alias leads; nowhere, if that cannot be told: then the change is, but to nobody. */
  private CompletionStage<List<MailAddress>> targets(MailAddress alias) {
    return CompletableFuture.completedStage(alias)
        .thenCompose(recipients::resolve)
        .thenApply(
            found ->
                found instanceof AddressResolution.Alias there
                    ? there.targets()
                    : List.<MailAddress>of())
        .exceptionally(failure -> List.of());
  }

  @Override
  public CompletionStage<Void> addAlias(MailAddress address, List<MailAddress> targets) {
    return telling(address, () -> aliases.addAlias(address, targets));
  }

  @Override
  public CompletionStage<Alias> extendAlias(MailAddress address, List<MailAddress> targets) {
    return telling(address, () -> aliases.extendAlias(address, targets));
  }

  @Override
  public CompletionStage<Void> setListPolicy(
      MailAddress address, List<MailAddress> targets, ListPolicy policy) {
    return telling(address, () -> aliases.setListPolicy(address, targets, policy));
  }

  @Override
  public CompletionStage<List<Alias>> aliases(String domain) {
    return aliases.aliases(domain);
  }

  @Override
  public CompletionStage<Void> removeAlias(MailAddress address) {
    return telling(address, () -> aliases.removeAlias(address));
  }

  @Override
  public CompletionStage<Void> forward(Forward forward) {
    return aliases.forward(forward).thenCompose(done -> AccountLookupCache.awaitLeaseExpiry());
  }

  @Override
  public CompletionStage<Forward> extendForward(Forward forward) {
    return aliases
        .extendForward(forward)
        .thenCompose(now -> AccountLookupCache.awaitLeaseExpiry().thenApply(done -> now));
  }

  @Override
  public CompletionStage<List<Forward>> forwards(String domain) {
    return aliases.forwards(domain);
  }

  @Override
  public CompletionStage<Void> removeForward(AccountId account) {
    return aliases.removeForward(account);
  }

  @Override
  public CompletionStage<Postmaster> postmaster(String domain) {
    return aliases.postmaster(domain);
  }

  @Override
  public CompletionStage<Boolean> resolvesTo(MailAddress address, AccountId account) {
    return sendAs.mayUse(address, account);
  }

  @Override
  public CompletionStage<Key> addDkimKey(
      String domain, Optional<String> selector, DkimAlgorithm algorithm) {
    return dkimKeys.add(domain, selector, algorithm);
  }

  @Override
  public CompletionStage<List<Key>> dkimKeys(String domain) {
    return dkimKeys.list(domain);
  }

  @Override
  public CompletionStage<List<Key>> existingDkimKeys(String domain) {
    return dkimKeys.list(domain, false);
  }

  @Override
  public CompletionStage<Void> activateDkimKey(String domain, String selector) {
    return dkimKeys.activate(domain, selector);
  }

  @Override
  public CompletionStage<Void> removeDkimKey(String domain, String selector) {
    return dkimKeys.remove(domain, selector);
  }

  /** Both steps, one after the other; refuses if neither had anything to do. */
  private static CompletionStage<Void> either(
      CompletionStage<Boolean> first,
      Supplier<CompletionStage<Boolean>> second,
      Refusal ifNeither) {
    return first.thenCompose(
        did ->
            second
                .get()
                .thenAccept(
                    didToo -> {
                      if (!did && !didToo) {
                        throw ifNeither;
                      }
                    }));
  }

  /** The registry is kept up to date only for as long as lists are read from it. */
  private CompletionStage<Boolean> names(
      Function<ActorRef<EntityReply<Boolean>>, DomainRegistryCommand> command) {
    return keysMigration
        .isComplete()
        .thenCompose(
            isComplete ->
                isComplete
                    ? CompletableFuture.completedStage(false)
                    : shards.ask(shards.entity(DomainRegistry.TYPE, DomainRegistry.ID), command));
  }

  private CompletionStage<Boolean> domain(
      String name, Function<ActorRef<EntityReply<Boolean>>, DomainCommand> command) {
    return shards.ask(shards.entity(Domain.TYPE, name), command);
  }

  private CompletionStage<Boolean> account(
      AccountId account, Function<ActorRef<EntityReply<Boolean>>, AccountCommand> command) {
    return shards.ask(shards.entity(Account.TYPE, account.key()), command);
  }

  private static boolean isValidPassword(String password) {
    return !password.isEmpty() && password.length() <= MAX_PASSWORD_LENGTH;
  }

  private static String requirePassword(String password) {
    if (!isValidPassword(password)) {
      throw new Refusal(
          Refusal.Code.CANNOT, "a password has 1 to " + MAX_PASSWORD_LENGTH + " characters");
    }
    return password;
  }

  private static <T> CompletionStage<T> checked(Supplier<T> check) {
    try {
      return CompletableFuture.completedStage(check.get());
    } catch (Refusal refusal) {
      return CompletableFuture.failedStage(refusal);
    }
  }
}
