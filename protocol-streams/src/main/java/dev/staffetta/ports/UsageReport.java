package dev.staffetta.ports;

import dev.staffetta.model.AccountId;
import dev.staffetta.model.DomainSettings;
import dev.staffetta.model.Page;
import java.util.concurrent.CompletionStage;

/**
 * Reports how much accounts and domains use. It reads counters, and wakes no mailbox. A domain's
 * figures cost as much as that domain has accounts and aliases.
 */
public interface UsageReport {
  CompletionStage<Page<AccountUsage>> accounts(DirectoryListing.Query query);

  CompletionStage<Page<DomainUsage>> domains(DirectoryListing.Query query);

  /** An account's storage. */
  record AccountUsage(AccountId account, Quotas.Quota quota) {}

  /**
   * A domain's totals.
   *
   * @param settings have its limits
   */
  record DomainUsage(
      String domain, long accounts, long aliases, long usedBytes, DomainSettings settings) {}
}
