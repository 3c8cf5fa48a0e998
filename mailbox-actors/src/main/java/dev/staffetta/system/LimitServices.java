package dev.staffetta.system;

import dev.staffetta.account.StoredQuotas;
import dev.staffetta.config.AccountSettings;
import dev.staffetta.domain.account.AccountAddresses;
import dev.staffetta.domain.recipient.RecipientResolver;
import dev.staffetta.limits.DomainQuotas;
import dev.staffetta.limits.QuotaWarnings;
import dev.staffetta.limits.RecentAccountData;
import dev.staffetta.limits.SendingRateLimiter;
import dev.staffetta.limits.StoredUsageReport;
import dev.staffetta.ports.DirectoryListing;
import dev.staffetta.ports.DomainSettingsStore;
import dev.staffetta.ports.accountdata.AccountDataStore;
import dev.staffetta.sharding.EntitySharding;
import dev.staffetta.sharding.Feature;
import dev.staffetta.sharding.RollingUpgradeGate;
import dev.staffetta.store.Store;
import java.time.Clock;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.Materializer;

/** The components that enforce and report the limits of domains and accounts. */
final class LimitServices {
  final DomainQuotas quotas;
  final SendingRateLimiter rates;
  final StoredUsageReport usage;

  /**
   * @param listing supplied lazily, because the directory depends on these components
   */
  LimitServices(
      ActorSystem<?> system,
      Store store,
      EntitySharding shards,
      AccountSettings settings,
      AccountDataStore accountData,
      DomainSettingsStore domainSettings,
      RecipientResolver recipients,
      AccountAddresses addresses,
      Supplier<DirectoryListing> listing,
      Clock clock) {
    RollingUpgradeGate upgrade = new RollingUpgradeGate(system);
    RecentAccountData recentData = new RecentAccountData(store, accountData);
    StoredQuotas stored = new StoredQuotas(store, shards, settings.quota());
    this.usage =
        new StoredUsageReport(listing, stored, domainSettings, Materializer.matFromSystem(system));
    this.quotas =
        new DomainQuotas(
            stored,
            domainSettings,
            usage,
            new QuotaWarnings(
                recentData,
                stored,
                domainSettings,
                recipients,
                upgrade.of(Feature.QUOTA_WARNINGS)));
    this.rates =
        new SendingRateLimiter(
            shards, recentData, domainSettings, addresses::withCurrentAddress, clock);
  }
}
