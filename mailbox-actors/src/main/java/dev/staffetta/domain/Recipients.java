package dev.staffetta.domain;

import dev.staffetta.account.Addresses;
import dev.staffetta.ports.AccountId;
import dev.staffetta.ports.MailAddress;
import dev.staffetta.sharding.Shards;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Resolves recipient addresses to local accounts and remote addresses, expanding aliases
 * recursively.
 */
public final class Recipients {
  /** Aliases that may lead to one another; what lies deeper is left out, so that no loop hurts. */
  private static final int MAX_DEPTH = 10;

  /** Accounts, and addresses elsewhere, that one address may come to. */
  private static final int MAX_DESTINATIONS = 5000;

  private final Shards shards;
  private final KnownAccounts known = new KnownAccounts(System::nanoTime);

  public Recipients(Shards shards) {
    this.shards = shards;
  }

  /** What the address's domain says of it. */
  public CompletionStage<Resolution> resolve(MailAddress address) {
    String domain = address.domain().toLowerCase(Locale.ROOT);
    if (!Addresses.isDomain(domain)) {
      return CompletableFuture.completedStage(new Resolution.NoSuchDomain());
    }
    AccountId account = new AccountId(address.localPart() + "@" + domain);
    Optional<Resolution.Account> heard = known.find(account);
    if (heard.isPresent()) {
      return CompletableFuture.completedStage(heard.get());
    }
    long asked = known.now();
    return shards
        .<DomainCommand, Resolved>ask(
            shards.entity(ShardedDirectory.DOMAINS, domain),
            replyTo -> new DomainCommand.Resolve(account.localPart(), replyTo))
        .thenApply(
            resolved -> {
              known.heard(domain, resolved.version(), asked);
              // Only what is said of the address itself: of a plus-address or postmaster it changes
              // with additions too.
              if (resolved.resolution() instanceof Resolution.Account found
                  && found.account().equals(account)) {
                known.add(found, resolved.version());
              } else if (resolved.resolution() instanceof Resolution.NoSuchDomain) {
                known.addElsewhere(domain, resolved.version());
              }
              return resolved.resolution();
            });
  }

  /**
   * The same for an address that a client named a moment ago: that its domain is another server's
   * need not be asked at the end of each message once more.
   */
  private CompletionStage<Resolution> resolveAgain(MailAddress address) {
    return known.isElsewhere(address.domain().toLowerCase(Locale.ROOT))
        ? CompletableFuture.completedStage(new Resolution.NoSuchDomain())
        : resolve(address);
  }

  /** All that is behind these addresses, each once. */
  public CompletionStage<Destinations> destinations(Collection<MailAddress> addresses) {
    Set<MailAddress> origins = new LinkedHashSet<>(addresses);
    return follow(origins, this::resolveAgain).thenApply(trail -> trail.destinations(origins));
  }

  /** Whether the address was given to the account: by its name, or by aliases. */
  CompletionStage<Boolean> isGivenTo(MailAddress address, AccountId account) {
    return follow(Set.of(address), any -> resolve(any).thenApply(Recipients::given))
        .thenApply(trail -> trail.destinations(Set.of()).accounts().containsKey(account));
  }

  /** What gives the right to write under an address, of what leads mail for it. */
  private static Resolution given(Resolution resolution) {
    if (resolution instanceof Resolution.Forwarded forwarded) {
      return new Resolution.Account(forwarded.account());
    }
    return resolution instanceof Resolution.Alias alias
            && alias.kind() == Resolution.Alias.Kind.FIRST_ACCOUNT
        ? new Resolution.Unknown()
        : resolution;
  }

  private CompletionStage<Trail> follow(
      Set<MailAddress> origins, Function<MailAddress, CompletionStage<Resolution>> resolver) {
    Map<MailAddress, Trail.Lead> open = new LinkedHashMap<>();
    origins.forEach(address -> open.put(address, Trail.Lead.from(address)));
    return follow(Trail.EMPTY, open, resolver, 0);
  }

  /**
   * @param before what is found so far
   * @param open addresses to look up
   * @param resolver tells what of a domain's word is followed
   */
  private CompletionStage<Trail> follow(
      Trail before,
      Map<MailAddress, Trail.Lead> open,
      Function<MailAddress, CompletionStage<Resolution>> resolver,
      int depth) {
    if (open.isEmpty() || depth > MAX_DEPTH || before.places() > MAX_DESTINATIONS) {
      return CompletableFuture.completedStage(before);
    }
    List<MailAddress> addresses = List.copyOf(open.keySet());
    return resolveAll(addresses, resolver)
        .thenCompose(
            resolutions -> {
              Map<MailAddress, Trail.Step> steps = new LinkedHashMap<>();
              for (int i = 0; i < addresses.size(); i++) {
                MailAddress address = addresses.get(i);
                steps.put(address, new Trail.Step(open.get(address), resolutions.get(i)));
              }
              Trail trail = before.with(steps);
              return follow(trail, trail.open(steps.keySet()), resolver, depth + 1);
            });
  }

  private static CompletionStage<List<Resolution>> resolveAll(
      List<MailAddress> addresses, Function<MailAddress, CompletionStage<Resolution>> resolver) {
    List<CompletableFuture<Resolution>> all =
        addresses.stream().map(address -> resolver.apply(address).toCompletableFuture()).toList();
    return CompletableFuture.allOf(all.toArray(CompletableFuture[]::new))
        .thenApply(done -> all.stream().map(CompletableFuture::join).toList());
  }
}
