package dev.staffetta.domain.entity;

import dev.staffetta.model.Refusal;
import dev.staffetta.sharding.CommandDecision;
import java.util.List;

/** The handlers of a domain's DKIM key commands, as pure functions of its state. */
final class DkimDecisions {
  /** Some to change from one to the next, and for a service that signs for the domain. */
  private static final int MAX_KEYS = 16;

  private DkimDecisions() {}

  /** The first of its algorithm signs at once: unsigned mail is no better. */
  static CommandDecision<DomainChange, Boolean> add(DomainState state, DomainDkimKey key) {
    DomainDecisions.requireExists(state);
    if (state.dkimKeys().containsKey(key.selector())) {
      throw new Refusal(
          Refusal.Code.ALREADYEXISTS,
          "%s has a key with the selector %s already".formatted(state.name(), key.selector()));
    }
    if (state.dkimKeys().size() >= MAX_KEYS) {
      throw new Refusal(Refusal.Code.LIMIT, "a domain has " + MAX_KEYS + " keys at most");
    }
    boolean isFirst = state.dkimKeys().values().stream().noneMatch(other -> signsAlike(other, key));
    return CommandDecision.answer(
        true, List.of(new DomainChange.DkimKeyAdded(key.withActive(isFirst))));
  }

  private static boolean signsAlike(DomainDkimKey other, DomainDkimKey key) {
    return other.isActive() && other.algorithm() == key.algorithm();
  }

  static CommandDecision<DomainChange, Boolean> activate(DomainState state, String selector) {
    DomainDecisions.requireExists(state);
    DomainDkimKey key = state.dkimKeys().get(selector);
    if (key == null) {
      throw new Refusal(
          Refusal.Code.NONEXISTENT,
          "%s has no key with the selector %s".formatted(state.name(), selector));
    }
    return key.isActive()
        ? CommandDecision.answer(false)
        : CommandDecision.answer(true, List.of(new DomainChange.DkimKeyActivated(selector)));
  }

  static CommandDecision<DomainChange, Boolean> remove(DomainState state, String selector) {
    return state.dkimKeys().containsKey(selector)
        ? CommandDecision.answer(true, List.of(new DomainChange.DkimKeyRemoved(selector)))
        : CommandDecision.answer(false);
  }
}
