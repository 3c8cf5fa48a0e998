package dev.staffetta.abuse.hold;

import dev.staffetta.async.Stages;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.ContentId;
import dev.staffetta.model.Envelope;
import dev.staffetta.model.Language;
import dev.staffetta.model.MailAddress;
import dev.staffetta.model.MailboxId;
import dev.staffetta.model.Refusal;
import dev.staffetta.model.Sender;
import dev.staffetta.notice.AccountLanguages;
import dev.staffetta.ports.Aliases;
import dev.staffetta.ports.DeliveryService;
import dev.staffetta.ports.HeaderRewrittenMessage;
import dev.staffetta.ports.Mailboxes;
import dev.staffetta.ports.Spool;
import dev.staffetta.ports.SpooledMessage;
import dev.staffetta.ports.Webhooks;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.util.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the notices of holds. The user and the administrators get theirs directly in the INBOX,
 * past the quota and any filter or forwarding that an intruder has set up.
 *
 * @param administrators finds the accounts that administer a domain
 * @param postmaster the operator's address
 */
public record HoldNotifier(
    Mailboxes mailboxes,
    DeliveryService deliveries,
    Aliases aliases,
    Spool spool,
    AccountLanguages languages,
    Webhooks webhooks,
    Function<String, CompletionStage<List<AccountId>>> administrators,
    Optional<MailAddress> postmaster) {
  private static final Logger log = LoggerFactory.getLogger(HoldNotifier.class);

  /** Fails only if a retry may succeed. */
  CompletionStage<?> send(HoldNotice notice) {
    Hold hold = notice.hold();
    return switch (notice.audience()) {
      case LOG -> log(notice);
      case WEBHOOKS -> webhooks.publish(notice.webhookEvent());
      case USER ->
          Stages.each(hold.sender().account().stream().toList(), user -> append(notice, user));
      case ADMINISTRATORS ->
          administrators
              .apply(hold.sender().domain())
              .thenCompose(accounts -> sendToAdministrators(notice, accounts));
    };
  }

  private static CompletionStage<Void> log(HoldNotice notice) {
    Sender sender = notice.hold().sender();
    String reason = notice.hold().cause().reason();
    switch (notice.type()) {
      case SENDER_HELD ->
          log.warn("Outbound mail of {} is held: {}; see 'staffetta held show'", sender, reason);
      case SENDER_WARNED ->
          log.warn(
              "Outbound mail of {} looks like spam, and is still being sent: {}", sender, reason);
      case SENDER_DISCARDED -> log.info("Held mail of {} is discarded", sender);
      default -> log.info("Sender {} is released", sender);
    }
    return Stages.done();
  }

  /** The domain's postmaster stands in if no account administers the domain. */
  private CompletionStage<Void> sendToAdministrators(HoldNotice notice, List<AccountId> accounts) {
    Set<MailAddress> operator = new LinkedHashSet<>(postmaster.stream().toList());
    accounts.forEach(account -> operator.remove(account.mailAddress()));
    CompletionStage<?> toDomain =
        accounts.isEmpty()
            ? sendToDomainPostmaster(notice)
            : Stages.mapInBatches(accounts, account -> append(notice, account));
    return toDomain.thenAcceptBoth(
        Stages.map(operator, address -> deliver(notice, address)), (sent, delivered) -> {});
  }

  /** By default a domain's postmaster is the operator, who gets a copy anyway. */
  private CompletionStage<Void> sendToDomainPostmaster(HoldNotice notice) {
    MailAddress address = new MailAddress("postmaster", notice.hold().sender().domain());
    if (postmaster.equals(Optional.of(address))) {
      return Stages.done();
    }
    return aliases
        .postmaster(address.domain())
        .thenApply(found -> postmaster.map(List::of).equals(Optional.of(found.targets())))
        // Delivery repeats the lookup, and decides whether to retry.
        .exceptionally(failure -> false)
        .thenCompose(isOperator -> isOperator ? Stages.done() : deliver(notice, address));
  }

  private CompletionStage<Void> append(HoldNotice notice, AccountId account) {
    return withMessage(
        notice,
        notice.id().derived(account.key()),
        languages.of(account),
        account.mailAddress(),
        message ->
            mailboxes.append(MailboxId.inboxOf(account), message, Set.of(), notice.hold().since()));
  }

  private CompletionStage<Void> deliver(HoldNotice notice, MailAddress address) {
    return withMessage(
        notice,
        notice.id().derived("postmaster", address.toString()),
        languages.ofDomain(address.domain()),
        address,
        message -> deliveries.deliver(new Envelope(Optional.empty(), List.of(address)), message));
  }

  /** Each recipient may read another language, so each needs a content id of its own. */
  private CompletionStage<Void> withMessage(
      HoldNotice notice,
      ContentId id,
      CompletionStage<Language> language,
      MailAddress recipient,
      Function<SpooledMessage, CompletionStage<?>> send) {
    Spool.Writer writer = spool.open();
    return language
        .thenCompose(
            chosen ->
                writer
                    .append(notice.message(chosen))
                    .thenCompose(written -> writer.finish())
                    .thenCompose(
                        message ->
                            send.apply(
                                new HeaderRewrittenMessage(
                                    message, id, ByteString.emptyByteString(), 0))))
        .handle(
            (sent, failure) -> {
              writer.discard();
              if (failure != null) {
                Refusal refusal = Refusal.of(failure);
                if (refusal.code() == Refusal.Code.UNAVAILABLE) {
                  throw refusal;
                }
                log.warn(
                    "Cannot notify {} about {}: {}",
                    recipient,
                    notice.hold().sender(),
                    refusal.getMessage());
              }
              return null;
            });
  }
}
