package dev.staffetta.account.auth;

import com.fasterxml.jackson.annotation.JsonTypeName;
import dev.staffetta.model.AccountId;
import dev.staffetta.sharding.EntityMessage;

/**
 * Notifies the other nodes of a login attempt and its outcome.
 *
 * @param node that saw it
 * @param client where it came from, as {@link LoginThrottle} counts it
 */
@JsonTypeName("LoginSeen")
public record LoginEvent(String node, AccountId account, String client, Outcome outcome)
    implements EntityMessage {
  /** What came of it. */
  public enum Outcome {
    RIGHT,
    WRONG,
    /** Wrong, and the node has told its operator that somebody guesses. */
    TOLD
  }
}
