package dev.staffetta.domain.recipient;

import dev.staffetta.domain.entity.AddressResolution;
import dev.staffetta.domain.entity.DistributionList;
import dev.staffetta.domain.entity.DomainDecisions;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.MailAddress;
import dev.staffetta.model.Suspension;
import java.util.Collections;
import java.util.HashMap;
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
public record AliasExpansion(Map<MailAddress, Lookup> steps) {
  static final AliasExpansion EMPTY = new AliasExpansion(Map.of());

  public AliasExpansion {
    steps = Collections.unmodifiableMap(new LinkedHashMap<>(steps));
  }

  /**
   * How an address was come by.
   *
   * @param origin the address of the envelope that led to it, or is it
   * @param forwarder the last account on the way that forwards its mail
   * @param list the first list on the way that changes messages
   * @param namedBy the address that has it as a target; empty: it is the origin
   */
  record Provenance(
      MailAddress origin,
      Optional<AccountId> forwarder,
      Optional<DistributionList> list,
      Optional<MailAddress> namedBy) {
    static Provenance from(MailAddress origin) {
      return new Provenance(origin, Optional.empty(), Optional.empty(), Optional.empty());
    }
  }

  /** An address, by what it was come by, and what its domain said of it. */
  public record Lookup(Provenance lead, AddressResolution resolution) {
    /** Whether a message stays with it. */
    private boolean isPlace() {
      return resolution instanceof AddressResolution.Account
          || resolution instanceof AddressResolution.NoSuchDomain
          || (resolution instanceof AddressResolution.Forwarded forwarded && forwarded.keepsCopy());
    }

    private List<MailAddress> targets() {
      if (resolution instanceof AddressResolution.Alias alias) {
        return alias.targets();
      }
      return resolution instanceof AddressResolution.Forwarded forwarded
          ? forwarded.targets()
          : List.of();
    }

    private Provenance next(MailAddress address) {
      return resolution instanceof AddressResolution.Forwarded forwarded
          ? new Provenance(
              lead.origin(), Optional.of(forwarded.account()), lead.list(), Optional.of(address))
          : new Provenance(
              lead.origin(),
              lead.forwarder(),
              lead.list().or(() -> list().filter(list -> list.policy().changesMessages())),
              Optional.of(address));
    }

    private Optional<DistributionList> list() {
      return resolution instanceof AddressResolution.Alias alias ? alias.list() : Optional.empty();
    }
  }

  /** This, and what was said of further addresses. */
  AliasExpansion with(Map<MailAddress, Lookup> more) {
    Map<MailAddress, Lookup> all = new LinkedHashMap<>(steps);
    all.putAll(more);
    return new AliasExpansion(all);
  }

  /** Addresses that these lead to and that nobody has looked up yet, up to a limit. */
  Map<MailAddress, Provenance> unresolved(Set<MailAddress> from, int limit) {
    Map<MailAddress, Provenance> open = new LinkedHashMap<>();
    for (MailAddress address : from) {
      Lookup step = steps.get(address);
      for (MailAddress target : step.targets()) {
        if (open.size() < limit && !steps.containsKey(target)) {
          open.putIfAbsent(target, step.next(address));
        }
      }
    }
    return open;
  }

  /**
   * Where a message goes.
   *
   * <p>An account that forwards its mail to where nobody is (an account that was removed, a circle)
   * keeps it.
   *
   * @param origins the addresses of its envelope
   */
  ResolvedRecipients destinations(Set<MailAddress> origins) {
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
    Map<MailAddress, MailAddress> namedBy = new HashMap<>();
    Set<AccountId> ruled = new HashSet<>();
    Map<MailAddress, DistributionList> lists = new HashMap<>();
    Map<AccountId, Suspension> suspended = new LinkedHashMap<>();
    steps.forEach(
        (address, step) -> {
          MailAddress origin = step.lead().origin();
          // The shortest way to a destination decides, so a direct recipient gets the original.
          if (step.isPlace() && step.resolution().owner().filter(accounts::containsKey).isEmpty()) {
            step.lead()
                .list()
                .ifPresent(
                    list ->
                        lists.put(
                            step.resolution().owner().map(AccountId::mailAddress).orElse(address),
                            list));
          }
          if (step.resolution() instanceof AddressResolution.Account found) {
            accounts.putIfAbsent(found.account(), origin);
            found.suspension().ifPresent(set -> suspended.put(found.account(), set));
            if (found.hasRules()) {
              ruled.add(found.account());
            }
          } else if (step.resolution() instanceof AddressResolution.Forwarded forwarded) {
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
          } else if (step.resolution() instanceof AddressResolution.NoSuchDomain) {
            remote.put(address, origin);
            step.lead().namedBy().ifPresent(alias -> namedBy.put(address, alias));
            step.lead().forwarder().ifPresent(account -> forwarders.put(address, account));
          }
        });
    Set<MailAddress> nowhere = new LinkedHashSet<>(origins);
    nowhere.removeAll(leading);
    ListRoutes routes = listRoutes(origins, lists);
    nowhere.removeAll(routes.refused());
    return new ResolvedRecipients(
        accounts,
        remote,
        nowhere,
        forwarders,
        names(origins),
        ruled,
        suspended,
        routes,
        new ExpansionPaths(namedBy, incomplete(origins)));
  }

  /** The origins that lead to a target which was not looked up. */
  private Set<MailAddress> incomplete(Set<MailAddress> origins) {
    Set<MailAddress> incomplete = new HashSet<>();
    steps.forEach(
        (address, step) -> {
          if (!steps.keySet().containsAll(step.targets())) {
            incomplete.add(address);
          }
        });
    if (!incomplete.isEmpty()) {
      spread(incomplete);
      incomplete.retainAll(origins);
    }
    return incomplete;
  }

  /** What a closed list refuses stays with the account that forwarded it, if there is one. */
  private ListRoutes listRoutes(
      Set<MailAddress> origins, Map<MailAddress, DistributionList> byDestination) {
    Set<MailAddress> expanded = new HashSet<>();
    Set<MailAddress> refused = new HashSet<>();
    steps.forEach(
        (address, step) ->
            step.list()
                .ifPresent(
                    list -> {
                      if (!step.targets().isEmpty()) {
                        expanded.add(list.address());
                      } else if (step.lead().forwarder().isEmpty()) {
                        refused.add(address);
                      }
                    }));
    if (!refused.isEmpty()) {
      spread(refused);
      refused.retainAll(origins);
    }
    return new ListRoutes(byDestination, expanded, refused);
  }

  /** Adds the addresses that lead to one of these. */
  private void spread(Set<MailAddress> leading) {
    boolean isGrowing = true;
    while (isGrowing) {
      isGrowing = false;
      for (Map.Entry<MailAddress, Lookup> step : steps.entrySet()) {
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
