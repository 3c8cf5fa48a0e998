package dev.staffetta.undelete;

import com.google.common.math.LongMath;
import dev.staffetta.async.Stages;
import dev.staffetta.config.UndeleteSettings;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.DomainSettings;
import dev.staffetta.model.Refusal;
import dev.staffetta.ports.Directory;
import dev.staffetta.ports.DomainSettingsStore;
import dev.staffetta.ports.Quotas;
import dev.staffetta.store.clock.ClockGuard;
import dev.staffetta.store.deleted.Retention;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Decides for how long, and up to what size, an account's deleted mail is kept. */
final class RetentionPolicy {
  private final UndeleteSettings settings;
  private final Directory directory;
  private final DomainSettingsStore domains;
  private final BooleanSupplier isUpgraded;
  private final ClockGuard clock;

  RetentionPolicy(
      UndeleteSettings settings,
      Directory directory,
      DomainSettingsStore domains,
      BooleanSupplier isUpgraded,
      ClockGuard clock) {
    this.settings = settings;
    this.directory = directory;
    this.domains = domains;
    this.isUpgraded = isUpgraded;
    this.clock = clock;
  }

  /** The retention of what is deleted now; empty: it is not kept. */
  CompletionStage<Optional<Retention>> retention(AccountId account) {
    if (!isUpgraded.getAsBoolean()) {
      return CompletableFuture.completedStage(Optional.empty());
    }
    return period(account)
        .thenApply(
            period -> {
              Instant now = periodStart();
              return period.isZero()
                  ? Optional.empty()
                  : Optional.of(new Retention(now, now.plus(period)));
            });
  }

  /** Zero: deleted mail is not kept. */
  CompletionStage<Duration> period(AccountId account) {
    return domainSettings(account)
        .thenApply(
            domain -> domain.get(DomainSettings.UNDELETE_RETENTION).orElse(settings.retention()));
  }

  /** An account that may store any amount may also keep any amount of deleted mail. */
  CompletionStage<Long> limitInBytes(AccountId account) {
    return directory
        .quota(account)
        .thenCombine(
            domainSettings(account),
            (quota, domain) ->
                LongMath.saturatedMultiply(
                    Math.min(
                        quota.limit(),
                        domain.get(DomainSettings.MAX_STORAGE).orElse(Quotas.UNLIMITED)),
                    settings.quotaFactor()));
  }

  CompletionStage<DomainSettings> domainSettings(AccountId account) {
    return directory
        .withCurrentAddress(account)
        .thenCompose(current -> domains.cached(current.domain()));
  }

  /** Refuses during a rolling upgrade, when there are no records and old nodes cannot scan. */
  <T> CompletionStage<T> whenUpgraded(Supplier<CompletionStage<T>> work) {
    return isUpgraded.getAsBoolean()
        ? Stages.done().thenCompose(start -> work.get())
        : CompletableFuture.failedStage(
            new Refusal(
                Refusal.Code.UNAVAILABLE,
                "undelete is available once all nodes of the cluster are upgraded"));
  }

  boolean isUpgraded() {
    return isUpgraded.getAsBoolean();
  }

  /** The time by which things are due and expire. */
  Instant now() {
    return clock.earliest().instant();
  }

  /** The time from which a period counts that begins now. */
  Instant periodStart() {
    return clock.latest().instant();
  }
}
