package dev.staffetta.domain;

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
 */
record DomainAccounts(
    TreePMap<String, Long> byName,
    TreePMap<Long, String> byAge,
    TreePMap<String, AccountForward> forwards,
    TreePMap<String, Long> ruled) {
  static final DomainAccounts NONE =
      new DomainAccounts(TreePMap.empty(), TreePMap.empty(), TreePMap.empty(), TreePMap.empty());

  boolean has(String localPart) {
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
  Collection<String> oldestFirst() {
    return byAge.values();
  }

  /** The one that was made before all others that are left. */
  Optional<String> first() {
    return byAge.isEmpty() ? Optional.empty() : Optional.of(byAge.firstEntry().getValue());
  }

  Optional<AccountForward> forward(String localPart) {
    return Optional.ofNullable(forwards.get(localPart));
  }

  DomainAccounts with(String localPart) {
    if (has(localPart)) {
      return this;
    }
    long number = byAge.isEmpty() ? 1 : byAge.lastKey() + 1;
    return new DomainAccounts(
        byName.plus(localPart, number), byAge.plus(number, localPart), forwards, ruled);
  }

  /** Its forwarding and its rules go with it. */
  DomainAccounts without(String localPart) {
    return has(localPart)
        ? new DomainAccounts(
            byName.minus(localPart),
            byAge.minus(byName.get(localPart)),
            forwards.minus(localPart),
            ruled.minus(localPart))
        : this;
  }

  DomainAccounts withForward(String localPart, AccountForward forward) {
    return new DomainAccounts(byName, byAge, forwards.plus(localPart, forward), ruled);
  }

  DomainAccounts withoutForward(String localPart) {
    return new DomainAccounts(byName, byAge, forwards.minus(localPart), ruled);
  }

  DomainAccounts withRules(String localPart, long time) {
    return new DomainAccounts(byName, byAge, forwards, ruled.plus(localPart, time));
  }

  DomainAccounts withoutRules(String localPart) {
    return new DomainAccounts(byName, byAge, forwards, ruled.minus(localPart));
  }
}
