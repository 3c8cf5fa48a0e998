package dev.staffetta.rules;

import dev.staffetta.model.FlagSet;
import dev.staffetta.sieve.SieveAction;
import java.util.List;
import java.util.Optional;

/**
 * The result of applying an account's rules to a message.
 *
 * @param actions what becomes of it, in order; none: it is thrown away. No answer is among them.
 * @param answer that its sender gets, if he had none lately
 */
public record SieveFilterResult(List<SieveAction> actions, Optional<VacationReply> answer) {
  static final SieveAction INTO_INBOX = new SieveAction.Keep(FlagSet.NONE);

  public SieveFilterResult {
    actions = List.copyOf(actions);
  }
}
