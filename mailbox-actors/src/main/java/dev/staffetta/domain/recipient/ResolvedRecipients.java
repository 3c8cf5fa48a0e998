package dev.staffetta.domain.recipient;

import dev.staffetta.domain.entity.DistributionList;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.MailAddress;
import dev.staffetta.model.Suspension;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The destinations that a set of addresses resolves to, without duplicates.
 *
 * @param accounts those here, and the address that led to it
 * @param remote addresses of other domains, and the address that led to it: itself, if no alias did
 * @param nowhere addresses that nobody is behind
 * @param forwarders of those of other domains, the account whose own mail goes there; none: it was
 *     led there by aliases, or named
 * @param names what their domains call the addresses that were asked for: without what a sender put
 *     into them, such as the detail of a plus-address
 * @param ruled accounts that sort by rules of their own what stays with them
 * @param suspended those of the accounts that are suspended
 */
public record ResolvedRecipients(
    Map<AccountId, MailAddress> accounts,
    Map<MailAddress, MailAddress> remote,
    Set<MailAddress> nowhere,
    Map<MailAddress, AccountId> forwarders,
    Map<MailAddress, MailAddress> names,
    Set<AccountId> ruled,
    Map<AccountId, Suspension> suspended,
    ListRoutes lists,
    ExpansionPaths paths) {
  public ResolvedRecipients {
    nowhere = Set.copyOf(nowhere);
    forwarders = Map.copyOf(forwarders);
    names = Map.copyOf(names);
    ruled = Set.copyOf(ruled);
    suspended = Map.copyOf(suspended);
    accounts = Collections.unmodifiableMap(new LinkedHashMap<>(accounts));
    remote = Collections.unmodifiableMap(new LinkedHashMap<>(remote));
  }

  /** Addresses that more than one place is behind: aliases all. */
  public Set<MailAddress> expanded() {
    Set<MailAddress> once = new HashSet<>();
    return Stream.concat(accounts.values().stream(), remote.values().stream())
        .filter(origin -> !once.add(origin))
        .collect(Collectors.toUnmodifiableSet());
  }

  /** The same places, and one address that leads to them all. */
  public ResolvedRecipients withOrigin(MailAddress address) {
    Map<AccountId, MailAddress> here = new LinkedHashMap<>(accounts);
    here.replaceAll((account, origin) -> address);
    Map<MailAddress, MailAddress> elsewhere = new LinkedHashMap<>(remote);
    elsewhere.replaceAll((target, origin) -> address);
    return new ResolvedRecipients(
        here,
        elsewhere,
        nowhere.isEmpty() ? Set.of() : Set.of(address),
        forwarders,
        Map.of(address, address),
        ruled,
        suspended,
        lists.withOrigin(address),
        paths.withOrigin(address));
  }

  /**
   * The same places for mail that an account sends on to them.
   *
   * @param origin the address that led to the account
   * @param name what its domain calls that
   */
  public ResolvedRecipients forwardedBy(AccountId account, MailAddress origin, MailAddress name) {
    Map<MailAddress, AccountId> senders = new LinkedHashMap<>();
    remote.keySet().forEach(address -> senders.put(address, account));
    senders.putAll(forwarders);
    ResolvedRecipients all = withOrigin(origin);
    return new ResolvedRecipients(
        all.accounts,
        all.remote,
        Set.of(),
        senders,
        Map.of(origin, name),
        all.ruled,
        all.suspended,
        all.lists,
        paths.redirectedBy(account, remote.keySet()));
  }

  /**
   * The same, but for mail that comes back from where an account forwarded it to: that stays there.
   *
   * @param hasReturnedTo whether that holds for what a recipient of the envelope leads to
   */
  public ResolvedRecipients withoutLoops(Predicate<MailAddress> hasReturnedTo) {
    Map<AccountId, MailAddress> here = new LinkedHashMap<>(accounts);
    Map<MailAddress, MailAddress> elsewhere = new LinkedHashMap<>(remote);
    forwarders.forEach(
        (target, account) -> {
          if (remote.containsKey(target) && hasReturnedTo.test(remote.get(target))) {
            MailAddress origin = elsewhere.remove(target);
            here.putIfAbsent(account, origin);
          }
        });
    return new ResolvedRecipients(
        here, elsewhere, nowhere, forwarders, names, ruled, suspended, lists, paths);
  }

  /** The same, with only some of the remote addresses. */
  public ResolvedRecipients withRemote(Predicate<MailAddress> isKept) {
    Map<MailAddress, MailAddress> kept = new LinkedHashMap<>(remote);
    kept.keySet().removeIf(isKept.negate());
    return new ResolvedRecipients(
        accounts, kept, nowhere, forwarders, names, ruled, suspended, lists, paths);
  }

  /** The same, where the remote addresses that no list leads to get the copy of this one. */
  public ResolvedRecipients withRemoteVia(DistributionList list) {
    Map<MailAddress, DistributionList> byDestination = new LinkedHashMap<>(lists.byDestination());
    remote.keySet().forEach(address -> byDestination.putIfAbsent(address, list));
    ListRoutes routes = new ListRoutes(byDestination, lists.expanded(), lists.refused());
    return new ResolvedRecipients(
        accounts, remote, nowhere, forwarders, names, ruled, suspended, routes, paths);
  }

  /** What its domain calls an address. */
  public MailAddress name(MailAddress address) {
    return names.getOrDefault(address, address);
  }

  /** Whether all destinations are suspended accounts that defer their mail. */
  public boolean defersMail() {
    return remote.isEmpty()
        && !accounts.isEmpty()
        && accounts.keySet().stream()
            .allMatch(
                account -> suspended.containsKey(account) && suspended.get(account).defersMail());
  }

  /** Whether nobody is there. */
  public boolean isEmpty() {
    return accounts.isEmpty() && remote.isEmpty();
  }
}
