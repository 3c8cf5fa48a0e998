package dev.staffetta.rules;

import dev.staffetta.ports.FlagSet;
import dev.staffetta.sieve.Action;
import java.util.List;
import java.util.Optional;

/**
 * The result of applying an account's rules to a message.
 *
 * @param actions what becomes of it, in order; none: it is thrown away. No answer is among them.
 * @param answer that its sender gets, if he had none lately
 */
public record Sorted(List<Action> actions, Optional<Answer> answer) {
  static final Action INTO_INBOX = new Action.Keep(FlagSet.NONE);

  public Sorted {
    actions = List.copyOf(actions);
  }
}
