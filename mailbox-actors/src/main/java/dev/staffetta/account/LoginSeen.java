package dev.staffetta.account;

import dev.staffetta.ports.AccountId;
import dev.staffetta.sharding.EntityMessage;

/**
 * Notifies the other nodes of a login attempt and its outcome.
 *
 * @param node that saw it
 * @param client where it came from, as {@link LoginThrottle} counts it
 */
public record LoginSeen(String node, AccountId account, String client, Outcome outcome)
    implements EntityMessage {
  /** What came of it. */
  public enum Outcome {
    RIGHT,
    WRONG,
    /** Wrong, and the node has told its operator that somebody guesses. */
    TOLD
  }
}
