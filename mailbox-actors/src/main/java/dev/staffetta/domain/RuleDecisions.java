package dev.staffetta.domain;

import dev.staffetta.ports.Refusal;
import dev.staffetta.sharding.Decision;
import java.util.List;

/**
 * The handlers of the commands that flag a domain's accounts as having Sieve scripts, as pure
 * functions of its state.
 */
final class RuleDecisions {
  private RuleDecisions() {}

  /** Answered with whether the account had none. */
  static Decision<DomainChange, Boolean> begin(DomainState state, String localPart, long time) {
    DomainDecisions.requireExists(state);
    if (!state.accounts().has(localPart)) {
      throw new Refusal(
          Refusal.Code.NONEXISTENT, "there is no account " + localPart + "@" + state.name());
    }
    long before = state.accounts().ruled().getOrDefault(localPart, 0L);
    return before >= time
        // Said a second time, perhaps, because the first answer was lost: then it had none.
        ? Decision.answer(before == time)
        : Decision.answer(before == 0, List.of(new DomainChange.RulesBegun(localPart, time)));
  }

  /** Answered with whether it has none now. */
  static Decision<DomainChange, Boolean> end(DomainState state, String localPart, long time) {
    long last = state.accounts().ruled().getOrDefault(localPart, 0L);
    return last == 0 || last > time
        ? Decision.answer(last == 0)
        : Decision.answer(true, List.of(new DomainChange.RulesEnded(localPart)));
  }
}
