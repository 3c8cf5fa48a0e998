package dev.staffetta.account;

import dev.staffetta.sharding.EntityMessage;

/**
 * All credentials of an account. Sent to other nodes only over the cluster's own TLS.
 *
 * @param passwordHash in a format that {@link dev.staffetta.account.password.PasswordHash} parses
 */
public record Credentials(String passwordHash, LoginState logins) implements EntityMessage {
  /** Omits the secrets, because the result may be logged. */
  @Override
  public String toString() {
    return "Credentials";
  }
}
