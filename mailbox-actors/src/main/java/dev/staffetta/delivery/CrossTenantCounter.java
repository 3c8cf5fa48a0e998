package dev.staffetta.delivery;

import com.google.common.cache.CacheBuilder;
import dev.staffetta.async.Stages;
import dev.staffetta.deliverability.OutboundEvent;
import dev.staffetta.delivery.TenantCrossings.Crossing;
import dev.staffetta.delivery.TenantCrossings.NamedBy;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.ContentId;
import dev.staffetta.model.MailAddress;
import dev.staffetta.model.Origin;
import dev.staffetta.model.Sender;
import dev.staffetta.relay.OutboundEnvelope;
import dev.staffetta.relay.OutboundMail;
import dev.staffetta.relay.OutboundStep;
import dev.staffetta.smtp.client.RemoteReply;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Reports mail between tenants to abuse detection, in the terms of outbound mail. The delivery
 * statistics are about other servers, so these events do not go there. Thread-safe.
 */
public final class CrossTenantCounter {
  private static final RemoteReply ACCEPTED = new RemoteReply(250, "2.0.0", "ok");
  private static final RemoteReply UNKNOWN = new RemoteReply(550, "5.1.1", "user unknown");

  /** The id in events about recipients that were refused before there was a message. */
  private static final ContentId NO_MESSAGE = new ContentId(0, 0);

  private static final int MAX_RECENT_SPAM = 50_000;

  private final OutboundStep submissions;
  private final Consumer<OutboundEvent> results;
  private final Clock clock;

  /** A recipient counts once a day, so that one mistrained filter cannot get a sender held. */
  private final Map<Crossing, Boolean> recentSpam =
      CacheBuilder.newBuilder()
          .maximumSize(MAX_RECENT_SPAM)
          .expireAfterWrite(Duration.ofDays(1))
          .<Crossing, Boolean>build()
          .asMap();

  /**
   * @param submissions counts the recipients of a message; it may delay a burst
   */
  public CrossTenantCounter(
      OutboundStep submissions, Consumer<OutboundEvent> results, Clock clock) {
    this.submissions = submissions;
    this.results = results;
    this.clock = clock;
  }

  /** Counts recipients as submitted and accepted. */
  CompletionStage<Void> count(DeliveryProgress mail, List<Crossing> crossings) {
    return Stages.each(
        crossings.stream().collect(Collectors.groupingBy(Crossing::origin)).values(),
        ofOrigin ->
            submissions
                .apply(new OutboundMail(envelope(mail, ofOrigin), mail.message()))
                .thenRun(() -> ofOrigin.forEach(crossing -> publishAccepted(mail, crossing))));
  }

  void countUnknown(AccountId account, MailAddress recipient) {
    Origin origin = new Origin(Sender.of(account), Origin.Kind.SUBMISSION);
    publish(
        NO_MESSAGE,
        new Crossing(origin, recipient, NamedBy.SENDER),
        OutboundEvent.Result.BOUNCED,
        UNKNOWN);
  }

  void countSpam(Crossing crossing) {
    if (recentSpam.putIfAbsent(crossing, true) == null) {
      results.accept(new OutboundEvent.ScannedAsSpam(crossing.origin(), 1));
    }
  }

  private static OutboundEnvelope envelope(DeliveryProgress mail, List<Crossing> ofOrigin) {
    return new OutboundEnvelope(
            ofOrigin.get(0).address().domain(),
            mail.envelope().reversePath(),
            ofOrigin.stream().map(Crossing::address).toList(),
            mail.envelope().options(),
            mail.now())
        .withOrigin(ofOrigin.get(0).origin());
  }

  private void publishAccepted(DeliveryProgress mail, Crossing crossing) {
    publish(mail.message().content(), crossing, OutboundEvent.Result.SENT, ACCEPTED);
    Optional<AccountId> account = crossing.origin().sender().account();

    boolean isChosenByScript =
        crossing.isDirect()
            ? crossing.origin().kind() == Origin.Kind.NOTIFICATION
            : crossing.namedBy() == NamedBy.REDIRECT;
    if (isChosenByScript && account.isPresent()) {
      results.accept(new OutboundEvent.SentByScript(account.get(), crossing.address()));
    }
  }

  private void publish(
      ContentId id, Crossing crossing, OutboundEvent.Result result, RemoteReply reply) {
    results.accept(
        new OutboundEvent.Attempted(
            id,
            "",
            Optional.of(crossing.origin()),
            crossing.address(),
            crossing.address().domain(),
            OutboundEvent.OTHER_PROVIDER,
            Optional.empty(),
            Optional.empty(),
            result,
            reply,
            true,
            crossing.isDirect(),
            clock.instant()));
  }
}
