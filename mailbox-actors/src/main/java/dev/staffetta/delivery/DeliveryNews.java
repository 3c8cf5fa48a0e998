package dev.staffetta.delivery;

import dev.staffetta.domain.Destinations;
import dev.staffetta.ports.Envelope;
import dev.staffetta.ports.EnvelopeOptions.Notify;
import dev.staffetta.ports.MailAddress;
import dev.staffetta.ports.Refusal;
import dev.staffetta.ports.SpooledMessage;
import dev.staffetta.relay.Outbound;
import dev.staffetta.relay.Report;
import dev.staffetta.relay.Report.ReportedRecipient;
import dev.staffetta.smtp.client.RemoteReply;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Notifies the sender of a message of the outcome once its delivery has finished. */
final class DeliveryNews {
  private static final Logger log = LoggerFactory.getLogger(DeliveryNews.class);

  private static final CompletionStage<Void> DONE = CompletableFuture.completedStage(null);

  private static final RemoteReply GONE =
      new RemoteReply(550, "5.1.1", "the account does not exist any more");

  private final DeliveryReports reports;
  private final Distribution distribution;

  DeliveryNews(DeliveryReports reports, Distribution distribution) {
    this.reports = reports;
    this.distribution = distribution;
  }

  /**
   * Others have it, so the client is told that it was accepted, and the sender of these by mail;
   * whatever becomes of that, the others must not get it again.
   */
  CompletionStage<Void> tellFailures(
      Envelope envelope,
      Destinations all,
      List<ReportedRecipient> failed,
      SpooledMessage message,
      Instant now) {
    if (failed.isEmpty()) {
      return DONE;
    }
    RepeatedEnvelope known = new RepeatedEnvelope(envelope.options(), all);
    Report report =
        report(
            Report.Kind.FAILURE,
            new Envelope(envelope.reversePath(), envelope.recipients(), known.repeated()),
            failed.stream().map(known::repeated).distinct().toList(),
            message,
            now);
    return distribution
        .insist(() -> reports.send(report))
        .exceptionally(
            failure -> {
              log.error("{}: its sender cannot be told of {}", message.content(), failed, failure);
              return null;
            });
  }

  /** Those who were removed since the client named them, too. */
  static List<ReportedRecipient> failed(
      Destinations all, List<Distribution.Refused> refused, Instant now) {
    List<ReportedRecipient> failed = new ArrayList<>();
    for (MailAddress recipient : all.nowhere()) {
      failed.add(new ReportedRecipient(recipient, GONE, Optional.empty(), now, false));
    }
    for (Distribution.Refused place : refused) {
      for (MailAddress recipient : place.destination().recipients()) {
        RemoteReply reply = reply(place.refusal());
        failed.add(new ReportedRecipient(recipient, reply, Optional.empty(), now, false));
      }
    }
    return failed;
  }

  private static RemoteReply reply(Refusal refusal) {
    return switch (refusal.code()) {
      case NONEXISTENT -> GONE;
      case OVERQUOTA, LIMIT -> new RemoteReply(552, "5.2.2", "the mailbox is full");
      case NOPERM -> new RemoteReply(550, "5.7.1", refusal.getMessage());
      default -> new RemoteReply(554, "5.3.0", refusal.getMessage());
    };
  }

  private static Report report(
      Report.Kind kind,
      Envelope envelope,
      List<ReportedRecipient> recipients,
      SpooledMessage message,
      Instant now) {
    List<MailAddress> addresses = recipients.stream().map(ReportedRecipient::recipient).toList();
    return new Report(
        kind,
        new Outbound("", envelope.reversePath(), addresses, envelope.options(), now),
        recipients,
        message.content(),
        Optional.of(message.summary()),
        message.bytes(),
        now,
        Optional.empty());
  }

  /**
   * To a sender who asked to hear of it (RFC 3461 5.2.2). The mail is delivered whether he does or
   * not, so a report that cannot be sent is only logged.
   */
  CompletionStage<Void> tellSuccess(
      Envelope envelope,
      Destinations all,
      List<ReportedRecipient> failed,
      SpooledMessage message,
      Instant now) {
    Set<MailAddress> expanded = all.expanded();
    Set<MailAddress> delivered = new LinkedHashSet<>(all.accounts().values());
    delivered.addAll(expanded);
    failed.forEach(recipient -> delivered.remove(recipient.recipient()));
    delivered.removeIf(
        recipient ->
            envelope
                .options()
                .of(recipient)
                .reports()
                .filter(asked -> asked.contains(Notify.SUCCESS))
                .isEmpty());
    if (delivered.isEmpty() || envelope.reversePath().isEmpty()) {
      return DONE;
    }
    RemoteReply reply = new RemoteReply(0, "2.0.0", "delivered");
    List<ReportedRecipient> told =
        delivered.stream()
            .map(to -> new ReportedRecipient(to, reply, Optional.empty(), now, false))
            .toList();
    Report report = report(Report.Kind.SUCCESS, envelope, told, message, now);
    return reports
        .send(report, expanded)
        .handle(
            (sent, failure) -> {
              if (failure != null) {
                log.warn("No report on {} could be sent", message.content(), failure);
              }
              return null;
            });
  }
}
