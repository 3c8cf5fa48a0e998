package dev.staffetta.account;

import dev.staffetta.sharding.EntityMessage;

/**
 * All credentials of an account. Sent to other nodes only over the cluster's own TLS.
 *
 * @param passwordHash as {@link dev.staffetta.account.password.PasswordHash} reads it
 */
public record Credentials(String passwordHash, LoginState logins) implements EntityMessage {
  /** Without what it is about: this may end in a log. */
  @Override
  public String toString() {
    return "Credentials";
  }
}
