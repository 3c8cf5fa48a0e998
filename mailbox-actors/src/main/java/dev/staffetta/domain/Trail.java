package dev.staffetta.domain;

import dev.staffetta.ports.AccountId;
import dev.staffetta.ports.MailAddress;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The state of an alias expansion: the addresses looked up so far and the result for each, from
 * which a message's destinations are derived. Immutable.
 *
 * @param steps in the order in which they were found
 */
record Trail(Map<MailAddress, Step> steps) {
  static final Trail EMPTY = new Trail(Map.of());

  Trail {
    steps = Collections.unmodifiableMap(new LinkedHashMap<>(steps));
  }

  /**
   * How an address was come by.
   *
   * @param origin the address of the envelope that led to it, or is it
   * @param forwarder the last account on the way that forwards its mail
   */
  record Lead(MailAddress origin, Optional<AccountId> forwarder) {
    static Lead from(MailAddress origin) {
      return new Lead(origin, Optional.empty());
    }
  }

  /** An address, by what it was come by, and what its domain said of it. */
  record Step(Lead lead, Resolution resolution) {
    /** Whether a message stays with it. */
    private boolean isPlace() {
      return resolution instanceof Resolution.Account
          || resolution instanceof Resolution.NoSuchDomain
          || (resolution instanceof Resolution.Forwarded forwarded && forwarded.keepsCopy());
    }

    private List<MailAddress> targets() {
      if (resolution instanceof Resolution.Alias alias) {
        return alias.targets();
      }
      return resolution instanceof Resolution.Forwarded forwarded ? forwarded.targets() : List.of();
    }

    private Lead next() {
      return resolution instanceof Resolution.Forwarded forwarded
          ? new Lead(lead.origin(), Optional.of(forwarded.account()))
          : lead;
    }
  }

  /** This, and what was said of further addresses. */
  Trail with(Map<MailAddress, Step> more) {
    Map<MailAddress, Step> all = new LinkedHashMap<>(steps);
    all.putAll(more);
    return new Trail(all);
  }

  /** Addresses that these lead to and that nobody has looked up yet. */
  Map<MailAddress, Lead> open(Set<MailAddress> from) {
    Map<MailAddress, Lead> open = new LinkedHashMap<>();
    for (MailAddress address : from) {
      Step step = steps.get(address);
      for (MailAddress target : step.targets()) {
        if (!steps.containsKey(target)) {
          open.putIfAbsent(target, step.next());
        }
      }
    }
    return open;
  }

  /** How many places a message goes to. */
  long places() {
    return steps.values().stream().filter(Step::isPlace).count();
  }

  /**
   * Where a message goes.
   *
   * <p>An account that forwards its mail to where nobody is (an account that was removed, a circle)
   * keeps it.
   *
   * @param origins the addresses of its envelope
   */
  Destinations destinations(Set<MailAddress> origins) {
    Set<MailAddress> leading = new HashSet<>();
    steps.forEach(
        (address, step) -> {
          if (step.isPlace()) {
            leading.add(address);
          }
        });
    spread(leading);
    Map<AccountId, MailAddress> accounts = new LinkedHashMap<>();
    Map<MailAddress, MailAddress> remote = new LinkedHashMap<>();
    Map<MailAddress, AccountId> forwarders = new LinkedHashMap<>();
    Set<AccountId> ruled = new HashSet<>();
    steps.forEach(
        (address, step) -> {
          MailAddress origin = step.lead().origin();
          if (step.resolution() instanceof Resolution.Account found) {
            accounts.putIfAbsent(found.account(), origin);
            if (found.hasRules()) {
              ruled.add(found.account());
            }
          } else if (step.resolution() instanceof Resolution.Forwarded forwarded) {
            boolean isStranded = leading.add(address);
            if (isStranded) {
              spread(leading);
            }
            if (isStranded || forwarded.keepsCopy()) {
              accounts.putIfAbsent(forwarded.account(), origin);
            }
            if (forwarded.hasRules()) {
              ruled.add(forwarded.account());
            }
          } else if (step.resolution() instanceof Resolution.NoSuchDomain) {
            remote.put(address, origin);
            step.lead().forwarder().ifPresent(account -> forwarders.put(address, account));
          }
        });
    Set<MailAddress> nowhere = new LinkedHashSet<>(origins);
    nowhere.removeAll(leading);
    return new Destinations(accounts, remote, nowhere, forwarders, names(origins), ruled);
  }

  /** Adds the addresses that lead to one of these. */
  private void spread(Set<MailAddress> leading) {
    boolean isGrowing = true;
    while (isGrowing) {
      isGrowing = false;
      for (Map.Entry<MailAddress, Step> step : steps.entrySet()) {
        isGrowing |=
            step.getValue().targets().stream().anyMatch(leading::contains)
                && leading.add(step.getKey());
      }
    }
  }

  /** What the domains call the addresses, where a sender may have put more into them. */
  private Map<MailAddress, MailAddress> names(Set<MailAddress> origins) {
    Map<MailAddress, MailAddress> names = new LinkedHashMap<>();
    for (MailAddress origin : origins) {
      if (steps.containsKey(origin)) {
        names.put(origin, DomainDecisions.name(origin, steps.get(origin).resolution()));
      }
    }
    return names;
  }
}
