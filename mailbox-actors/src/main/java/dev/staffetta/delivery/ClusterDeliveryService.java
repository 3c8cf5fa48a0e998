package dev.staffetta.delivery;

import dev.staffetta.async.Stages;
import dev.staffetta.domain.entity.AddressResolution;
import dev.staffetta.domain.recipient.ResolvedRecipients;
import dev.staffetta.feedback.FeedbackReceiver;
import dev.staffetta.ical.itip.ImipPart;
import dev.staffetta.inbound.spamtraining.SpamFilterService;
import dev.staffetta.lists.Poster;
import dev.staffetta.lists.PostingGate;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.Envelope;
import dev.staffetta.model.MailAddress;
import dev.staffetta.model.MailClient;
import dev.staffetta.model.Origin;
import dev.staffetta.model.Refusal;
import dev.staffetta.model.Sender;
import dev.staffetta.ports.DeliveryLog;
import dev.staffetta.ports.DeliveryService;
import dev.staffetta.ports.DeliveryService.RecipientStatus;
import dev.staffetta.ports.SpooledMessage;
import dev.staffetta.relay.DsnSender;
import dev.staffetta.relay.RelayQueues;
import java.time.Clock;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

/**
 * The cluster's {@link DeliveryService}. A message goes to the INBOX of each local account once,
 * however many of the addresses resolve to it, and to the relay queues of remote domains.
 *
 * <p>{@link RecipientLookup} resolves the recipients, {@link MessageRouter} stores and queues the
 * copies, {@link ArchiveCopyWriter} those for archives, and {@link SenderNotifier} reports the
 * outcome. A DSN or an auto-reply is a new message, and passes the same stages.
 *
 * <p>A message is accepted when every copy is stored or the sender has been notified of the
 * recipients that failed. Retrying the same message keeps what was stored before and creates no
 * duplicates, because mailboxes and queues recognize the content ids.
 */
public final class ClusterDeliveryService implements DeliveryService {

  private final RecipientLookup lookup;
  private final MessageRouter router;
  private final ArchiveCopyWriter archive;
  private final SenderNotifier notifier;
  private final SpamFilterService spamFilter;
  private final FeedbackReceiver feedback;
  private final DeliveryLog deliveryLog;
  private final Clock clock;

  public ClusterDeliveryService(
      RecipientLookup lookup,
      MessageRouter router,
      ArchiveCopyWriter archive,
      SenderNotifier notifier,
      SpamFilterService spamFilter,
      FeedbackReceiver feedback,
      DeliveryLog deliveryLog,
      Clock clock) {
    this.lookup = lookup;
    this.router = router;
    this.archive = archive;
    this.notifier = notifier;
    this.spamFilter = spamFilter;
    this.feedback = feedback;
    this.deliveryLog = deliveryLog;
    this.clock = clock;
  }

  /** Sends mail for other domains through these queues from now on. */
  public void relayThrough(RelayQueues queues) {
    router.outbound().queues().attach(queues);
  }

  public DsnSender reports() {
    return notifier.dsnSender();
  }

  @Override
  public boolean isRelaying() {
    return router.outbound().queues().isAttached();
  }

  @Override
  public CompletionStage<RecipientStatus> find(MailAddress recipient) {
    return lookup.find(recipient);
  }

  @Override
  public CompletionStage<RecipientStatus> find(
      MailAddress recipient, Optional<MailAddress> sender, Optional<AccountId> account) {
    return lookup
        .find(recipient, Poster.claimed(sender, account))
        .thenCompose(
            status ->
                status == RecipientStatus.UNKNOWN && account.isPresent()
                    ? router
                        .tenants()
                        .onUnknownRecipient(account.get(), recipient)
                        .thenApply(counted -> status)
                    : CompletableFuture.completedStage(status));
  }

  @Override
  public CompletionStage<Boolean> isOtherTenant(AccountId account, MailAddress recipient) {
    return router.tenants().isOtherTenant(account, recipient);
  }

  @Override
  public DeliveryLog log() {
    return deliveryLog;
  }

  @Override
  public CompletionStage<Void> deliver(Envelope envelope, SpooledMessage message) {
    return deliver(envelope, message, MailClient.NONE);
  }

  @Override
  public CompletionStage<Void> deliver(
      Envelope envelope, SpooledMessage message, MailClient client) {
    boolean isAutomatic = envelope.reversePath().isEmpty() && client.equals(MailClient.NONE);
    return lookup
        .originOfReturnedBounce(envelope)
        .thenCompose(
            returned ->
                deliver(
                    envelope,
                    message,
                    client,
                    envelope
                        .options()
                        .submitter()
                        .map(account -> new Origin(Sender.of(account), Origin.Kind.SUBMISSION))
                        .or(() -> returned),
                    Optional.empty(),
                    isAutomatic
                        ? DeliveryBudget.MAX_ADDRESSES_OF_AUTOMATIC_MESSAGE
                        : DeliveryBudget.MAX_ADDRESSES,
                    UnaryOperator.identity()))
        .thenCompose(done -> isAutomatic ? Stages.done() : feedback.onDelivered(envelope, message));
  }

  /** Delivers an account's vacation auto-reply or Sieve notification. */
  public CompletionStage<Void> deliverAutoReply(
      AccountId account, Origin.Kind kind, Envelope envelope, SpooledMessage message) {
    return deliver(
        envelope,
        message,
        MailClient.NONE,
        Optional.of(new Origin(Sender.of(account), kind)),
        Optional.empty(),
        DeliveryBudget.MAX_ADDRESSES_OF_AUTOMATIC_MESSAGE,
        UnaryOperator.identity());
  }

  /**
   * Delivers a DSN, which Sieve scripts may send on to at most {@code budget} addresses.
   *
   * @param isForwarded false: an account that forwards its mail keeps it instead
   * @param rejectedBy the account whose Sieve script has caused it
   * @param author the account that submitted the reported message
   */
  CompletionStage<Void> deliverReport(
      Envelope envelope,
      SpooledMessage report,
      int budget,
      boolean isForwarded,
      Optional<AccountId> rejectedBy,
      Optional<AccountId> author) {
    return deliver(
        envelope,
        report,
        MailClient.NONE,
        rejectedBy.map(ClusterDeliveryService::autoReplyOf),
        author,
        Math.min(budget, DeliveryBudget.MAX_ADDRESSES_OF_AUTOMATIC_MESSAGE),
        found ->
            !isForwarded && found instanceof AddressResolution.Forwarded forwarded
                ? new AddressResolution.Account(
                    forwarded.account(), forwarded.hasRules(), forwarded.suspension())
                : found);
  }

  private CompletionStage<Void> deliver(
      Envelope envelope,
      SpooledMessage message,
      MailClient client,
      Optional<Origin> initiator,
      Optional<AccountId> returnedAuthor,
      int budget,
      UnaryOperator<AddressResolution> replacement) {
    RecipientTrace.MessageTrace trace =
        new RecipientTrace.MessageTrace(deliveryLog, client, envelope, message);
    Instant now = clock.instant();
    PostingGate gate = lookup.gateFor(Poster.of(envelope, message));
    DeliveryProgress mail =
        DeliveryProgress.start(trace, initiator, returnedAuthor, gate, budget, now);
    return lookup
        .resolve(envelope, replacement.andThen(gate::apply), now)
        .thenApply(ClusterDeliveryService::requireDestination)
        .thenCompose(recipients -> routeAndArchive(mail, recipients))
        .thenCompose(outcome -> router.malware().requireReleasedToAll(mail, outcome))
        .thenCompose(outcome -> notifier.report(mail, outcome))
        .thenRun(() -> recordCorrespondents(envelope, message));
  }

  /** A message that is refused in the end may have been redirected before. */
  private CompletionStage<MessageRouter.Outcome> routeAndArchive(
      DeliveryProgress mail, ResolvedRecipients recipients) {
    CompletionStage<MessageRouter.Outcome> routed = router.route(mail, recipients);
    return routed
        .handle((outcome, failure) -> mail)
        .thenCompose(archive::write)
        .thenCompose(archived -> routed);
  }

  private static Origin autoReplyOf(AccountId account) {
    return new Origin(Sender.of(account), Origin.Kind.AUTO_REPLY);
  }

  private static ResolvedRecipients requireDestination(ResolvedRecipients all) {
    if (all.isEmpty()) {
      throw all.lists().refused().isEmpty()
          ? new Refusal(Refusal.Code.UNAVAILABLE, "none of the recipients exists any more")
          : PostingGate.refusal();
    }
    return all;
  }

  private void recordCorrespondents(Envelope envelope, SpooledMessage message) {
    // Declining a spammer's invitation must not make them a known sender.
    if (envelope.options().submitter().isEmpty() || ImipPart.isReply(message.summary().body())) {
      return;
    }
    envelope
        .options()
        .submitter()
        .ifPresent(
            owner ->
                spamFilter
                    .contacts()
                    .recordSent(owner, envelope.recipients(), message.summary().envelope()));
  }
}
