package dev.staffetta.domain.recipient;

import dev.staffetta.account.AccountAddressValidator;
import dev.staffetta.async.Stages;
import dev.staffetta.domain.entity.AddressResolution;
import dev.staffetta.domain.entity.DomainCommand;
import dev.staffetta.domain.entity.DomainRequests;
import dev.staffetta.domain.entity.ResolveReply;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.DomainSettings;
import dev.staffetta.model.MailAddress;
import dev.staffetta.sharding.EntitySharding;
import dev.staffetta.store.Store;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Resolves recipient addresses to local accounts and remote addresses, expanding aliases
 * recursively.
 */
public final class RecipientResolver {
  /** Levels of aliases. What lies deeper is left out; see {@link ExpansionPaths#incomplete}. */
  private static final int MAX_DEPTH = 10;

  /** Addresses that one expansion looks up. Those beyond it are left out likewise. */
  private static final int MAX_ADDRESSES = 20_000;

  private final DomainRequests domains;
  private final ReplicaAddressResolver replica;
  private final AccountLookupCache known = new AccountLookupCache(System::nanoTime);
  private final DomainSettingsCache settings = new DomainSettingsCache(System::nanoTime);

  public RecipientResolver(ActorSystem<?> system, Store store, EntitySharding shards) {
    this.replica = new ReplicaAddressResolver(system, store);
    this.domains = new DomainRequests(shards);
  }

  /** The settings that came with the answers of domains. */
  public DomainSettingsCache settingsCache() {
    return settings;
  }

  /** A domain's settings from the cache or this node's replica; empty: it must be asked. */
  CompletionStage<Optional<DomainSettings>> localSettings(String domain) {
    Optional<DomainSettings> cached = settings.find(domain);
    if (cached.isPresent()) {
      return CompletableFuture.completedStage(cached);
    }
    return replica
        .settings(domain)
        .thenApply(
            read -> {
              read.ifPresent(recent -> settings.put(domain, recent.value(), recent.asOfNanos()));
              return settings.find(domain);
            });
  }

  /** What the address's domain says of it; for an alias domain, what its target says. */
  public CompletionStage<AddressResolution> resolve(MailAddress address) {
    return resolveInDomain(address)
        .thenCompose(
            found ->
                found instanceof AddressResolution.AliasDomain alias
                    ? resolveInDomain(new MailAddress(address.localPart(), alias.target()))
                        .thenApply(RecipientResolver::asTarget)
                    : CompletableFuture.completedStage(found));
  }

  /** A target that is gone, as after a partial restore, must not turn its alias into a relay. */
  private static AddressResolution asTarget(AddressResolution found) {
    return found instanceof AddressResolution.NoSuchDomain
            || found instanceof AddressResolution.AliasDomain
        ? new AddressResolution.Unknown()
        : found;
  }

  /** The address that one in an alias domain stands for; any other is itself. */
  public CompletionStage<MailAddress> withoutAliasDomain(MailAddress address) {
    return resolveInDomain(address)
        .thenApply(
            found ->
                found instanceof AddressResolution.AliasDomain alias
                    ? new MailAddress(address.localPart(), alias.target())
                    : address);
  }

  private CompletionStage<AddressResolution> resolveInDomain(MailAddress address) {
    String domain = address.domain().toLowerCase(Locale.ROOT);
    if (!AccountAddressValidator.isDomain(domain)) {
      return CompletableFuture.completedStage(new AddressResolution.NoSuchDomain());
    }
    AccountId account = new AccountId(address.localPart() + "@" + domain);
    Optional<AddressResolution.Account> heard = known.find(account);
    if (heard.isPresent()) {
      return CompletableFuture.completedStage(heard.get());
    }
    return replica
        .resolveAccount(account)
        .thenCompose(
            read -> {
              // The cache decides, by its lease, whether what the replica had may be used.
              read.ifPresent(recent -> remember(account, recent.value(), recent.asOfNanos()));
              return known
                  .find(account)
                  .<CompletionStage<AddressResolution>>map(CompletableFuture::completedStage)
                  .orElseGet(() -> askDomain(account));
            });
  }

  private CompletionStage<AddressResolution> askDomain(AccountId account) {
    long asked = known.now();
    return domains
        .<ResolveReply>ask(
            account.domain(), replyTo -> new DomainCommand.Resolve(account.localPart(), replyTo))
        .thenApply(
            resolved -> {
              remember(account, resolved, asked);
              return resolved.resolution();
            });
  }

  private void remember(AccountId account, ResolveReply resolved, long asked) {
    String domain = account.domain();
    settings.put(domain, resolved.domainSettings(), asked);
    known.renewLease(domain, resolved.version(), asked);
    // Only what is said of the address itself: of a plus-address or postmaster it changes
    // with additions too.
    if (resolved.resolution() instanceof AddressResolution.Account found
        && found.account().address().equals(account.address())) {
      known.add(found, resolved.version());
    } else if (resolved.resolution() instanceof AddressResolution.NoSuchDomain) {
      known.addRemoteDomain(domain, resolved.version());
    }
  }

  /**
   * The same for an address that a client named a moment ago: that its domain is another server's
   * need not be asked at the end of each message once more.
   */
  private CompletionStage<AddressResolution> resolveAgain(MailAddress address) {
    return known.isRemoteDomain(address.domain().toLowerCase(Locale.ROOT))
        ? CompletableFuture.completedStage(new AddressResolution.NoSuchDomain())
        : resolve(address);
  }

  /** All that is behind these addresses, each once. */
  public CompletionStage<ResolvedRecipients> destinations(Collection<MailAddress> addresses) {
    return destinations(addresses, (address, found) -> CompletableFuture.completedStage(found));
  }

  /** The same, with a function that may replace what a domain says of an address. */
  public CompletionStage<ResolvedRecipients> destinations(
      Collection<MailAddress> addresses,
      BiFunction<MailAddress, AddressResolution, CompletionStage<AddressResolution>> replacement) {
    Set<MailAddress> origins = new LinkedHashSet<>(addresses);
    Function<MailAddress, CompletionStage<AddressResolution>> resolver =
        address -> resolveAgain(address).thenCompose(found -> replacement.apply(address, found));
    return follow(origins, resolver)
        .thenCompose(
            trail -> {
              ResolvedRecipients found = trail.destinations(origins);
              // Read across a rename back, the two addresses look like aliases of each other.
              return found.nowhere().isEmpty() || trail.steps().size() == origins.size()
                  ? CompletableFuture.completedStage(found)
                  : follow(origins, resolver).thenApply(again -> again.destinations(origins));
            });
  }

  /** Follows the aliases that somebody has set, and no forwarding. */
  public CompletionStage<AliasExpansion> expandAliases(MailAddress address) {
    return follow(Set.of(address), any -> resolve(any).thenApply(RecipientResolver::given));
  }

  /** These addresses, and all that they are named aliases of; forwarding is not followed. */
  public CompletionStage<Set<MailAddress>> members(Set<MailAddress> addresses) {
    return follow(addresses, any -> resolveAgain(any).thenApply(RecipientResolver::named))
        .thenApply(
            trail -> {
              Set<MailAddress> all = new HashSet<>(trail.steps().keySet());
              trail
                  .steps()
                  .values()
                  .forEach(
                      step ->
                          step.resolution()
                              .owner()
                              .ifPresent(account -> all.add(account.mailAddress())));
              return all;
            });
  }

  private static AddressResolution named(AddressResolution resolution) {
    return resolution instanceof AddressResolution.Alias alias
            && alias.kind() == AddressResolution.Alias.Kind.ANYBODY
        ? new AddressResolution.Unknown()
        : given(resolution);
  }

  /** What gives the right to write under an address, of what leads mail for it. */
  private static AddressResolution given(AddressResolution resolution) {
    if (resolution instanceof AddressResolution.Forwarded forwarded) {
      return new AddressResolution.Account(forwarded.account());
    }
    return resolution instanceof AddressResolution.Alias alias
            && alias.kind() == AddressResolution.Alias.Kind.FIRST_ACCOUNT
        ? new AddressResolution.Unknown()
        : resolution;
  }

  private CompletionStage<AliasExpansion> follow(
      Set<MailAddress> origins,
      Function<MailAddress, CompletionStage<AddressResolution>> resolver) {
    Map<MailAddress, AliasExpansion.Provenance> open = new LinkedHashMap<>();
    origins.forEach(address -> open.put(address, AliasExpansion.Provenance.from(address)));
    return follow(AliasExpansion.EMPTY, open, resolver, 0);
  }

  /**
   * @param before what is found so far
   * @param open addresses to look up
   * @param resolver tells what of a domain's word is followed
   */
  private CompletionStage<AliasExpansion> follow(
      AliasExpansion before,
      Map<MailAddress, AliasExpansion.Provenance> open,
      Function<MailAddress, CompletionStage<AddressResolution>> resolver,
      int depth) {
    if (open.isEmpty() || depth > MAX_DEPTH) {
      return CompletableFuture.completedStage(before);
    }
    List<MailAddress> addresses = List.copyOf(open.keySet());
    return Stages.map(addresses, resolver)
        .thenCompose(
            resolutions -> {
              Map<MailAddress, AliasExpansion.Lookup> steps = new LinkedHashMap<>();
              for (int i = 0; i < addresses.size(); i++) {
                MailAddress address = addresses.get(i);
                steps.put(
                    address, new AliasExpansion.Lookup(open.get(address), resolutions.get(i)));
              }
              AliasExpansion trail = before.with(steps);
              int room = MAX_ADDRESSES - trail.steps().size();
              return follow(trail, trail.unresolved(steps.keySet(), room), resolver, depth + 1);
            });
  }
}
