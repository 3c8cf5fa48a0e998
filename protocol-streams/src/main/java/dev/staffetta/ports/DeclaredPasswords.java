package dev.staffetta.ports;

import dev.staffetta.model.AccountId;
import java.util.concurrent.CompletionStage;

/**
 * Compares and sets passwords that an operator declares, so that declaring the same one again
 * changes nothing.
 */
public interface DeclaredPasswords {

  /** Whether a hash has a known scheme and an acceptable cost. */
  boolean isSupported(String hash);

  /** Whether this is the account's own password. Costs as much as a login. */
  CompletionStage<Boolean> hasPassword(AccountId account, String password);

  /** Whether the password is still the one that this hash set, even if it was rehashed since. */
  CompletionStage<Boolean> hasHash(AccountId account, String hash);

  /**
   * Whether this password or hash was the account's own, or one that it had been given, when it was
   * recently secured or offboarded.
   */
  CompletionStage<Boolean> wasEnded(AccountId account, String secret, boolean isHash);

  /** As {@link Directory#handOver}, by the password's hash. */
  CompletionStage<Void> setHash(AccountId account, String hash);

  /** Records that a new account was imported with this hash, for {@link #hasHash}. */
  CompletionStage<Void> recordHash(AccountId account, String hash);
}
