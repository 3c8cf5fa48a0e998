package dev.staffetta.delivery;

import dev.staffetta.delivery.DeliveryFanOut.Destination;
import dev.staffetta.domain.recipient.ResolvedRecipients;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.DeliveryEvent;
import dev.staffetta.model.MailAddress;
import dev.staffetta.model.Origin;
import dev.staffetta.model.Sender;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;

/**
 * What {@link CrossTenantPolicy} has decided for a message.
 *
 * @param recipients without those that a hold or limit stops, and with the forwarding accounts that
 *     keep the message instead
 * @param failures the destinations that must fail
 * @param copyFor gives an account's copy the envelope that its spam check is to see
 * @param onVerdict is told the result of that check
 */
record CrossTenantPlan(
    ResolvedRecipients recipients,
    List<Destination> failures,
    BiFunction<AccountId, DeliveryProgress, DeliveryProgress> copyFor,
    BiConsumer<AccountId, AccountSpamCheck.Verdict> onVerdict) {
  static CrossTenantPlan unchanged(ResolvedRecipients all) {
    return new CrossTenantPlan(all, List.of(), (account, copy) -> copy, (account, verdict) -> {});
  }

  /**
   * Mail that is stopped fails if its sender can be told. Otherwise the account that forwards it
   * keeps it; an alias has no such account, so its targets get it in Junk.
   *
   * @param isSpam whether Rspamd has classified the submission as spam
   */
  static CrossTenantPlan of(
      DeliveryProgress mail,
      ResolvedRecipients all,
      TenantCrossings crossings,
      Map<Sender, NotForwardedReason> stopped,
      boolean isSpam,
      CrossTenantCounter counter) {
    Builder plan = new Builder(mail, crossings, stopped);
    all.accounts().forEach(plan::addAccount);
    ResolvedRecipients rest =
        all.withRemote(address -> plan.admitsRemote(all, address))
            .withLocal(account -> !plan.removed.contains(account))
            .withAccounts(plan.keepers);
    return new CrossTenantPlan(
        rest,
        plan.failures(),
        (account, copy) -> plan.copyFor(account, copy, isSpam),
        (account, verdict) -> {
          // A user's block list says nothing about the message.
          if (verdict.isSpam()
              && verdict.blockReason().isEmpty()
              && crossings.isInboundFor(account)) {
            crossings.to(account).ifPresent(counter::countSpam);
          }
        });
  }

  /** Changed only while the plan is made. */
  private static final class Builder {
    private final DeliveryProgress mail;
    private final TenantCrossings crossings;
    private final Map<Sender, NotForwardedReason> stopped;
    private final Set<AccountId> removed = new HashSet<>();
    private final Map<AccountId, MailAddress> keepers = new LinkedHashMap<>();
    private final Map<AccountId, NotForwardedReason> toJunk = new HashMap<>();
    private final Map<MailAddress, NotForwardedReason> failed = new LinkedHashMap<>();

    Builder(
        DeliveryProgress mail, TenantCrossings crossings, Map<Sender, NotForwardedReason> stopped) {
      this.mail = mail;
      this.crossings = crossings;
      this.stopped = stopped;
    }

    void addAccount(AccountId account, MailAddress recipient) {
      Optional<Sender> sender =
          heldSenderFor(account)
              .or(
                  () ->
                      crossings
                          .to(account)
                          .map(crossing -> crossing.origin().sender())
                          .filter(stopped::containsKey));
      if (sender.isEmpty()) {
        return;
      }
      NotForwardedReason reason = stopped.get(sender.get());
      Optional<AccountId> keeper =
          crossings
              .forwarderTo(account)
              .filter(forwarder -> heldSenderFor(forwarder).isEmpty())
              .filter(forwarder -> crossings.to(forwarder).filter(this::isStopped).isEmpty())
              .filter(forwarder -> !forwarder.domain().equals(account.domain()));
      if (keeper.isPresent()) {
        removed.add(account);
        keepers.putIfAbsent(keeper.get(), recipient);
        mail.trace().of(recipient, keeper).record(DeliveryEvent.Outcome.FAILED, reason.text());
      } else if (mail.isRedirected() || mail.initiator().map(Origin::sender).equals(sender)) {
        removed.add(account);
        failed.putIfAbsent(recipient, reason);
      } else {
        toJunk.put(account, reason);
      }
    }

    /** Another tenant's forward would otherwise send a held sender's mail as its own. */
    boolean admitsRemote(ResolvedRecipients all, MailAddress address) {
      boolean isHeld =
          Optional.ofNullable(all.forwarders().get(address))
              .flatMap(this::heldSenderFor)
              .isPresent();
      if (isHeld) {
        failed.putIfAbsent(all.remote().get(address), NotForwardedReason.HOLD);
      }
      return !isHeld;
    }

    List<Destination> failures() {
      return failed.entrySet().stream()
          .map(
              failure ->
                  new Destination(
                      List.of(failure.getKey()),
                      () -> CompletableFuture.failedStage(failure.getValue().refusal())))
          .toList();
    }

    DeliveryProgress copyFor(AccountId account, DeliveryProgress copy, boolean isSpam) {
      boolean isInbound = crossings.isInboundFor(account);
      DeliveryProgress checked = isInbound ? copy.asInbound() : copy;
      if (toJunk.containsKey(account)) {
        return asJunk(checked, "the domain that passed it on is held, or over a sending limit");
      }
      return isInbound && isSpam ? asJunk(checked, "Rspamd classified it as spam") : checked;
    }

    private static DeliveryProgress asJunk(DeliveryProgress copy, String reason) {
      return copy.with(copy.envelope().asJunk())
          .with(LocalDelivery.withJunkReason(copy.message(), reason));
    }

    private Optional<Sender> heldSenderFor(AccountId account) {
      return crossings
          .foreignSender(account)
          .filter(sender -> stopped.get(sender) == NotForwardedReason.HOLD);
    }

    private boolean isStopped(TenantCrossings.Crossing crossing) {
      return stopped.containsKey(crossing.origin().sender());
    }
  }
}
