package dev.staffetta.domain.entity;

import dev.staffetta.model.Refusal;
import dev.staffetta.sharding.CommandDecision;
import java.util.List;

/**
 * The handlers of the commands that flag a domain's accounts as having Sieve scripts, as pure
 * functions of its state.
 */
final class SieveFlagDecisions {
  private SieveFlagDecisions() {}

  /** Answered with whether the account had none. */
  static CommandDecision<DomainChange, Boolean> begin(
      DomainState state, String localPart, long time) {
    DomainDecisions.requireExists(state);
    if (!state.accounts().has(localPart)) {
      throw new Refusal(
          Refusal.Code.NONEXISTENT, "there is no account " + localPart + "@" + state.name());
    }
    long before = state.accounts().ruled().getOrDefault(localPart, 0L);
    return before >= time
        // Said a second time, perhaps, because the first answer was lost: then it had none.
        ? CommandDecision.answer(before == time)
        : CommandDecision.answer(
            before == 0, List.of(new DomainChange.FilteringEnabled(localPart, time)));
  }

  /** Answered with whether it has none now. */
  static CommandDecision<DomainChange, Boolean> end(
      DomainState state, String localPart, long time) {
    long last = state.accounts().ruled().getOrDefault(localPart, 0L);
    return last == 0 || last > time
        ? CommandDecision.answer(last == 0)
        : CommandDecision.answer(true, List.of(new DomainChange.FilteringDisabled(localPart)));
  }
}
