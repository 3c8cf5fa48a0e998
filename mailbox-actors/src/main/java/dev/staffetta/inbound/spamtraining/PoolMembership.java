package dev.staffetta.inbound.spamtraining;

import dev.staffetta.config.IncomingSettings;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.DomainSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A pool that an account contributes to, and whose model applies to it.
 *
 * @param source whom the account's samples count for there
 */
record PoolMembership(PoolId pool, long source) {

  /** The account's pools, its own first. */
  static List<PoolMembership> of(
      AccountId account, DomainSettings domain, IncomingSettings.SpamTraining settings) {
    List<PoolMembership> all = new ArrayList<>();
    long own = PoolId.hash(account.key());
    all.add(new PoolMembership(PoolId.of(account), own));
    if (settings.isShared() && !settings.notShared().contains(account.domain())) {
      all.add(new PoolMembership(PoolId.ofDomain(account.domain()), own));
      if (sharesWithCluster(domain)) {
        // The domains of a sharing group are one customer's, who gets one vote.
        String tenant =
            domain
                .get(DomainSettings.SHARING_GROUP)
                .map(group -> "group " + group)
                .orElse(account.domain());
        all.add(new PoolMembership(PoolId.CLUSTER, PoolId.hash(tenant)));
      }
    }
    return all;
  }

  static boolean sharesWithCluster(DomainSettings domain) {
    return !domain.get(DomainSettings.SPAM_SHARING).equals(Optional.of("off"));
  }
}
