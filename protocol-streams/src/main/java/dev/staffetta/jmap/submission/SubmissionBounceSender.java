package dev.staffetta.jmap.submission;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.staffetta.jmap.JmapPorts;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.ContentId;
import dev.staffetta.model.Envelope;
import dev.staffetta.model.Language;
import dev.staffetta.model.MailAddress;
import dev.staffetta.ports.HeaderRewrittenMessage;
import dev.staffetta.ports.Spool;
import dev.staffetta.report.DeliveryStatusNotification;
import dev.staffetta.report.DeliveryStatusNotification.RecipientReport;
import dev.staffetta.report.DeliveryStatusNotification.ReturnedContent;
import dev.staffetta.report.DsnComposer;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.util.ByteString;

/**
 * Delivers a bounce to the sender, since the client that scheduled the message may no longer be
 * connected.
 */
record SubmissionBounceSender(
    JmapPorts ports, Function<AccountId, CompletionStage<Language>> languages, Clock clock) {
  CompletionStage<Void> send(AccountId account, ObjectNode submission, String reason) {
    MailAddress sender = account.mailAddress();
    List<RecipientReport> recipients = new ArrayList<>();
    submission
        .path("envelope")
        .path("rcptTo")
        .forEach(
            each ->
                recipients.add(
                    new RecipientReport(
                        SubmissionScheduler.address(each.path("email").asText()),
                        Optional.empty(),
                        DeliveryStatusNotification.Action.FAILED,
                        "5.0.0",
                        Optional.empty(),
                        Optional.of(reason),
                        Optional.empty(),
                        Optional.empty())));
    DeliveryStatusNotification report =
        new DeliveryStatusNotification(
            ports.submission().hostName(),
            sender,
            submission.path("id").asText(),
            clock.instant(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            true,
            recipients,
            ReturnedContent.NOTHING);
    // By this id the mailbox recognizes a bounce that is repeated after a failover.
    ContentId id = SubmissionScheduler.idOf(submission).derived("bounce");
    Spool.Writer spool = ports.spool().open();
    return languages
        .apply(account)
        .thenCompose(language -> spool.append(DsnComposer.compose(report, language)))
        .thenCompose(taken -> spool.finish())
        .thenCompose(
            message ->
                ports
                    .deliveries()
                    .deliver(
                        new Envelope(Optional.empty(), List.of(sender)),
                        new HeaderRewrittenMessage(message, id, ByteString.emptyByteString(), 0))
                    .whenComplete((done, failure) -> message.release()))
        .whenComplete(
            (done, failure) -> {
              if (failure != null) {
                spool.discard();
              }
            });
  }
}
