package dev.staffetta.ports;

import dev.staffetta.model.AccountId;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;

/** The storage quota of each account, across all its mailboxes. */
public interface Quotas {
  /** As good as no limit. */
  long UNLIMITED = Long.MAX_VALUE;

  /** How an account stands now: all that was answered to anybody before is in it. */
  CompletionStage<Quota> quota(AccountId account);

  /**
   * Whether there is room for so many octets more. That an account has no limit may be remembered
   * for some seconds, so that who has none pays nothing for it.
   */
  default CompletionStage<Boolean> hasRoom(AccountId account, long octets) {
    return quota(account).thenApply(quota -> quota.hasRoom(octets));
  }

  /**
   * Gives an account a quota.
   *
   * @param octets or {@link #UNLIMITED}; empty: what the settings say
   */
  CompletionStage<Void> setQuota(AccountId account, OptionalLong octets);

  /**
   * What there is and what there may be.
   *
   * @param used octets of all messages
   * @param limit in octets, or {@link #UNLIMITED}
   */
  record Quota(long used, long limit) {
    /** Whether there is a limit. */
    public boolean isLimited() {
      return limit != UNLIMITED;
    }

    /** Whether so many octets more are within the limit. */
    public boolean hasRoom(long octets) {
      return octets <= limit - used;
    }
  }
}
