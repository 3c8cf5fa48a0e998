package dev.staffetta.domain.entity;

import dev.staffetta.model.AccountId;
import dev.staffetta.model.Suspension;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import org.pcollections.TreePMap;

/**
 * The accounts of a domain, by lower-case local part. Immutable; a modified copy shares the
 * unchanged parts.
 *
 * @param byName each with its number
 * @param byAge the same by number: who was made later has a higher one
 * @param forwards where the mail of some goes
 * @param ruled those with rules for their mail, and which time it is that they have some
 * @param keys of those whose key is not their address
 * @param suspensions of those that are suspended themselves
 */
public record DomainAccounts(
    TreePMap<String, Long> byName,
    TreePMap<Long, String> byAge,
    TreePMap<String, AccountForward> forwards,
    TreePMap<String, Long> ruled,
    TreePMap<String, String> keys,
    TreePMap<String, Suspension> suspensions) {
  static final DomainAccounts NONE =
      new DomainAccounts(
          TreePMap.empty(),
          TreePMap.empty(),
          TreePMap.empty(),
          TreePMap.empty(),
          TreePMap.empty(),
          TreePMap.empty());

  public boolean has(String localPart) {
    return byName.containsKey(localPart);
  }

  boolean isEmpty() {
    return byName.isEmpty();
  }

  int size() {
    return byName.size();
  }

  /** All of them, ascending. */
  Set<String> names() {
    return byName.keySet();
  }

  /** All of them, those first that were made first. */
  public Collection<String> oldestFirst() {
    return byAge.values();
  }

  /** The one that was made before all others that are left. */
  Optional<String> first() {
    return byAge.isEmpty() ? Optional.empty() : Optional.of(byAge.firstEntry().getValue());
  }

  public Optional<AccountForward> forward(String localPart) {
    return Optional.ofNullable(forwards.get(localPart));
  }

  DomainAccounts with(String localPart) {
    if (has(localPart)) {
      return this;
    }
    long number = byAge.isEmpty() ? 1 : byAge.lastKey() + 1;
    return new DomainAccounts(
        byName.plus(localPart, number),
        byAge.plus(number, localPart),
        forwards,
        ruled,
        keys,
        suspensions);
  }

  /** Its forwarding and its rules go with it. */
  DomainAccounts without(String localPart) {
    return has(localPart)
        ? new DomainAccounts(
            byName.minus(localPart),
            byAge.minus(byName.get(localPart)),
            forwards.minus(localPart),
            ruled.minus(localPart),
            keys.minus(localPart),
            suspensions.minus(localPart))
        : this;
  }

  DomainAccounts withForward(String localPart, AccountForward forward) {
    return new DomainAccounts(
        byName, byAge, forwards.plus(localPart, forward), ruled, keys, suspensions);
  }

  DomainAccounts withoutForward(String localPart) {
    return new DomainAccounts(byName, byAge, forwards.minus(localPart), ruled, keys, suspensions);
  }

  DomainAccounts withRules(String localPart, long time) {
    return new DomainAccounts(
        byName, byAge, forwards, ruled.plus(localPart, time), keys, suspensions);
  }

  DomainAccounts withoutRules(String localPart) {
    return new DomainAccounts(byName, byAge, forwards, ruled.minus(localPart), keys, suspensions);
  }

  /** The account that has a local part in this domain. */
  public AccountId id(String localPart, String domain) {
    return new AccountId(localPart + "@" + domain, keys.getOrDefault(localPart, ""));
  }

  public Optional<Suspension> suspension(String localPart) {
    return Optional.ofNullable(suspensions.get(localPart));
  }

  /** Empty text: its key is its address. */
  DomainAccounts withKey(String localPart, String key) {
    return key.isEmpty()
        ? this
        : new DomainAccounts(
            byName, byAge, forwards, ruled, keys.plus(localPart, key), suspensions);
  }

  DomainAccounts withSuspension(String localPart, Optional<Suspension> suspension) {
    return new DomainAccounts(
        byName,
        byAge,
        forwards,
        ruled,
        keys,
        suspension
            .map(set -> suspensions.plus(localPart, set))
            .orElseGet(() -> suspensions.minus(localPart)));
  }

  /** Two names swap their ages, so that a renamed first account stays the postmaster. */
  DomainAccounts withAgesSwapped(String one, String other) {
    if (!has(one) || !has(other)) {
      return this;
    }
    Long first = byName.get(one);
    Long second = byName.get(other);
    return new DomainAccounts(
        byName.plus(one, second).plus(other, first),
        byAge.plus(second, one).plus(first, other),
        forwards,
        ruled,
        keys,
        suspensions);
  }
}
