package dev.staffetta.ports;

import dev.staffetta.model.AccountId;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * The sending limits of single accounts. They override the domain's {@code
 * account-recipients-per-hour} and {@code -per-day}, which override the cluster's settings. {@link
 * Accounts#countRecipient} enforces them.
 */
public interface SendingLimits {
  /** The account's own limits. */
  CompletionStage<Limits> of(AccountId account);

  /** Replaces the account's limits; effective on all nodes within seconds. */
  CompletionStage<Void> set(AccountId account, Limits limits);

  /** The maximum numbers of remote recipients; where empty, the default applies. */
  record Limits(Optional<Integer> recipientsPerHour, Optional<Integer> recipientsPerDay) {
    public static final Limits DEFAULT = new Limits(Optional.empty(), Optional.empty());

    public Limits {
      if (recipientsPerHour.orElse(0) < 0 || recipientsPerDay.orElse(0) < 0) {
        throw new IllegalArgumentException("a sending limit must be at least 0");
      }
    }
  }
}
