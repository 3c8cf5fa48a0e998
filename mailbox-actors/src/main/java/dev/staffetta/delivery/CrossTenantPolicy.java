package dev.staffetta.delivery;

import com.google.common.base.Suppliers;
import com.google.common.collect.ImmutableMap;
import dev.staffetta.async.Stages;
import dev.staffetta.domain.recipient.ResolvedRecipients;
import dev.staffetta.domain.recipient.TenantDirectory;
import dev.staffetta.domain.recipient.TenantDirectory.Tenant;
import dev.staffetta.limits.SendingRateLimiter;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.MailAddress;
import dev.staffetta.model.Refusal;
import dev.staffetta.model.Sender;
import dev.staffetta.ports.DeliveryService;
import dev.staffetta.relay.HeldSenders;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Treats mail between two tenants as outbound mail of the one and inbound mail of the other: holds,
 * sending limits and abuse detection apply to the sender, and the recipient's spam filter to the
 * message (decision 0252). Thread-safe.
 */
public final class CrossTenantPolicy {
  /** Holds are read from partition 0, for which mail between tenants does not wait long. */
  private static final Duration HOLD_REFRESH_TIMEOUT = Duration.ofSeconds(1);

  private static final Duration HOLD_REFRESH_INTERVAL = Duration.ofSeconds(1);

  private final TenantDirectory tenants;
  private final HeldSenders heldSenders;
  private final SendingRateLimiter limits;
  private final OutboundSpamCheck scanner;
  private final CrossTenantCounter counter;

  /** A node that runs no queue is not told of new holds. */
  private final Supplier<CompletionStage<Boolean>> recentRefresh;

  public CrossTenantPolicy(
      TenantDirectory tenants,
      HeldSenders heldSenders,
      SendingRateLimiter limits,
      OutboundSpamCheck scanner,
      CrossTenantCounter counter) {
    this.tenants = tenants;
    this.heldSenders = heldSenders;
    this.limits = limits;
    this.scanner = scanner;
    this.counter = counter;
    this.recentRefresh = Suppliers.memoizeWithExpiration(this::refreshHolds, HOLD_REFRESH_INTERVAL);
  }

  /** See {@link DeliveryService#isOtherTenant}. */
  CompletionStage<Boolean> isOtherTenant(AccountId account, MailAddress recipient) {
    return tenants.isSameTenant(account.domain(), recipient.domain()).thenApply(isSame -> !isSame);
  }

  /** Counts an address of another tenant that does not exist, as a remote server's refusal. */
  CompletionStage<Void> onUnknownRecipient(AccountId account, MailAddress recipient) {
    return isOtherTenant(account, recipient)
        .thenAccept(
            isOther -> {
              if (isOther) {
                counter.countUnknown(account, recipient);
              }
            });
  }

  /** Fails with {@link Refusal.Code#LIMIT} if the client is to submit the message again later. */
  CompletionStage<CrossTenantPlan> plan(DeliveryProgress mail, ResolvedRecipients all) {
    List<String> domains = TenantCrossings.domains(mail, all);
    if (domains.size() < 2) {
      return CompletableFuture.completedStage(CrossTenantPlan.unchanged(all));
    }
    return Stages.mapInBatches(
            domains, domain -> tenants.of(domain).thenApply(tenant -> Map.entry(domain, tenant)))
        .thenCompose(
            found -> {
              Map<String, Tenant> byDomain = ImmutableMap.copyOf(found);
              TenantCrossings crossings = new TenantCrossings(mail, all, byDomain);
              return crossings.isEmpty()
                  ? CompletableFuture.completedStage(CrossTenantPlan.unchanged(all))
                  : admit(mail, all, crossings);
            });
  }

  private CompletionStage<CrossTenantPlan> admit(
      DeliveryProgress mail, ResolvedRecipients all, TenantCrossings crossings) {
    Map<Sender, NotForwardedReason> stopped = new ConcurrentHashMap<>();
    return Stages.each(
            crossings.senders(),
            sender ->
                admit(mail, crossings, sender)
                    .thenAccept(reason -> reason.ifPresent(why -> stopped.put(sender, why))))
        .thenCompose(
            admitted ->
                crossings.leavesAuthors()
                    ? scanner.isSubmittedSpam(mail, all)
                    : CompletableFuture.completedStage(false))
        .thenApply(isSpam -> CrossTenantPlan.of(mail, all, crossings, stopped, isSpam, counter));
  }

  /** Counts a sender's recipients; returns why they do not get the message, if so. */
  private CompletionStage<Optional<NotForwardedReason>> admit(
      DeliveryProgress mail, TenantCrossings crossings, Sender sender) {
    Optional<NotForwardedReason> held = Optional.of(NotForwardedReason.HOLD);
    return isHeld(sender)
        .thenCompose(
            isHeld ->
                isHeld
                    ? CompletableFuture.completedStage(held)
                    : count(mail, crossings, sender)
                        // The count itself may have caused a hold.
                        .thenApply(
                            reason ->
                                reason.or(() -> held.filter(any -> heldSenders.isHeld(sender)))));
  }

  private CompletionStage<Boolean> isHeld(Sender sender) {
    if (!heldSenders.isSupported()) {
      return CompletableFuture.completedStage(false);
    }
    // A refusal must not outlast the release.
    return (heldSenders.isHeld(sender) ? refreshHolds() : recentRefresh.get())
        .thenApply(refreshed -> heldSenders.isHeld(sender));
  }

  private CompletionStage<Boolean> refreshHolds() {
    return heldSenders
        .tryRefresh()
        .toCompletableFuture()
        .copy()
        .completeOnTimeout(false, HOLD_REFRESH_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** The addresses that a sender names have been counted against its limits before, at RCPT. */
  private CompletionStage<Optional<NotForwardedReason>> count(
      DeliveryProgress mail, TenantCrossings crossings, Sender sender) {
    List<TenantCrossings.Crossing> own = crossings.of(sender);
    int indirect = (int) own.stream().filter(crossing -> !crossing.isDirect()).count();
    return mail.budget()
        .once(
            List.of("count tenants", mail.message().content(), own),
            () ->
                (indirect == 0 ? Stages.done() : limits.countRecipients(sender, indirect))
                    .thenCompose(withinLimits -> counter.count(mail, own)))
        .get()
        .thenApply(counted -> Optional.<NotForwardedReason>empty())
        .exceptionally(
            failure -> {
              Refusal refusal = Refusal.of(failure);
              if (refusal.code() == Refusal.Code.UNAVAILABLE) {
                throw refusal;
              }
              if (!mail.isRedirected() && mail.submissionBy(sender).isPresent()) {
                throw new Refusal(Refusal.Code.LIMIT, DeliveryService.OVER_SENDING_LIMIT);
              }
              return Optional.of(NotForwardedReason.SENDING_LIMIT);
            });
  }
}
