package dev.staffetta.ports;

import dev.staffetta.model.AccountId;
import dev.staffetta.model.MailProtocol;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * Additional passwords of an account, one per mail client or device, so that a lost phone's
 * password can be revoked without affecting the others. They are random and cannot be retrieved
 * after creation. {@link Accounts#authenticate} accepts them.
 */
public interface AppPasswords {
  /**
   * Makes one.
   *
   * @param name of the program or device, not empty and one line; the account's others have others
   * @param opens at least one
   * @return the password, as it is best shown: case, spaces and hyphens do not matter
   */
  CompletionStage<String> add(AccountId account, String name, Set<MailProtocol> opens);

  /** The oldest first. */
  CompletionStage<List<AppPassword>> list(AccountId account);

  /** Removes one, and ends the sessions that are logged in by it. */
  CompletionStage<Void> remove(AccountId account, String name);

  /** Removes all there are, and ends their sessions. */
  CompletionStage<Void> removeAll(AccountId account);

  /**
   * What is known of one.
   *
   * @param lastUsed a day of UTC; empty: never yet
   */
  record AppPassword(
      String name, Set<MailProtocol> opens, Instant made, Optional<LocalDate> lastUsed) {
    public AppPassword {
      opens = Set.copyOf(opens);
    }
  }
}
