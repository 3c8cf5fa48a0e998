package dev.staffetta.abuse.hold;

import dev.staffetta.config.HeldMailSettings;
import dev.staffetta.model.Refusal;
import dev.staffetta.model.Sender;
import dev.staffetta.store.clock.ClockGuard;
import dev.staffetta.store.table.Table;
import dev.staffetta.store.table.Transaction;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Decides what a domain's administrators may do with holds, and counts it in the same batch. */
record TenantHoldPolicy(HoldStore store, HeldMailSettings settings, ClockGuard clock) {
  /** A hold also stops queued mail from expiring, so it needs room. */
  CompletionStage<Void> chargeHold(Sender sender, Transaction batch) {
    return store
        .usage()
        .isBelow(sender, settings.maxMessages(), settings.maxBytes())
        .thenCompose(
            hasRoom -> {
              if (!hasRoom) {
                throw refusal(
                    "hold more mail of " + sender.domain() + "; release or discard some first");
              }
              return chargeChange(sender.domain(), batch);
            });
  }

  CompletionStage<Void> chargeChange(String domain, Transaction batch) {
    return charge(
        HoldTables.TENANT_CHANGES, domain, settings.tenantChanges(), "holds and discards", batch);
  }

  CompletionStage<Void> chargeRelease(Hold hold, Transaction batch) {
    if (hold.sender().account().isEmpty()) {
      throw refusal("release a whole domain");
    }
    if (hold.cause().initiator() == Hold.Initiator.OPERATOR) {
      throw refusal("release an account that an operator has held");
    }
    return charge(
        HoldTables.TENANT_RELEASES,
        hold.sender().domain(),
        settings.tenantReleases(),
        "releases",
        batch);
  }

  CompletionStage<Void> forget(String domain) {
    return store
        .transaction()
        .delete(HoldTables.TENANT_CHANGES, domain)
        .delete(HoldTables.TENANT_RELEASES, domain)
        .commit();
  }

  private CompletionStage<Void> charge(
      Table<String, List<Instant>> actions,
      String domain,
      int limit,
      String what,
      Transaction batch) {
    Instant periodStart = clock.earliest().instant().minus(HoldTables.RETENTION);
    return store
        .tables()
        .read(actions, domain)
        .thenAccept(
            row -> {
              List<Instant> recent = new ArrayList<>(row.value().orElse(List.of()));
              recent.removeIf(periodStart::isAfter);
              if (recent.size() >= limit) {
                throw refusal(
                    "do this: the domain's administrators have used their %d %s in %d days"
                        .formatted(limit, what, HoldTables.RETENTION.toDays()));
              }
              recent.add(clock.latest().instant());
              batch.replace(row, recent);
            });
  }

  private static Refusal refusal(String action) {
    return new Refusal(Refusal.Code.NOPERM, "only an operator may " + action);
  }
}
