package dev.staffetta.account;

import dev.staffetta.ports.AccountId;
import dev.staffetta.sharding.EntityMessage;
import java.util.Collections;
import java.util.Set;

/**
 * Tells nodes to end the sessions that logged in to an account with one of these credentials.
 *
 * @param means as {@link LoginMeans} names them; empty: whatever it was
 */
public record Revoked(AccountId account, Set<String> means) implements EntityMessage {
  /** Whether it ends a session that came by these. */
  boolean ends(Set<String> sessionsMeans) {
    return means.isEmpty() || !Collections.disjoint(means, sessionsMeans);
  }
}
