package dev.staffetta.inbound.dmarcreports;

import dev.staffetta.config.RelayTlsSettings;
import dev.staffetta.dmarc.ReportDestinationResolver;
import dev.staffetta.dmarc.report.DmarcReportMetadata;
import dev.staffetta.dmarc.report.DmarcReportRow;
import dev.staffetta.dmarc.report.DmarcReportWriter;
import dev.staffetta.membership.ClusterMembership;
import dev.staffetta.model.ContentId;
import dev.staffetta.model.Envelope;
import dev.staffetta.model.MailAddress;
import dev.staffetta.ports.DeliveryService;
import dev.staffetta.ports.DkimSigningService;
import dev.staffetta.ports.DnsResolver;
import dev.staffetta.relay.tlsrpt.ReportMessage;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the reports for completed days to those who request them (RFC 9990 3.5). Any node can send
 * any report: the node that claims it sends it, and another takes over if that one crashes. A
 * report has the same content id whichever node sends it, so no queue accepts it twice.
 */
public final class DmarcReportSender {
  private static final Logger log = LoggerFactory.getLogger(DmarcReportSender.class);

  private static final Duration SEND_INTERVAL = Duration.ofMinutes(10);

  /** Of one round and ledger; the next goes on. */
  private static final int MAX_REPORTS_PER_ROUND = 200;

  private final DmarcReportService reports;
  private final Optional<RelayTlsSettings.Report> settings;
  private final ReportDestinationResolver destinations;
  private final DeliveryService deliveries;
  private final DkimSigningService signatures;
  private final Clock clock;

  /**
   * @param settings in whose name it reports; empty: it does not
   */
  public DmarcReportSender(
      DmarcReportService reports,
      Optional<RelayTlsSettings.Report> settings,
      DnsResolver names,
      DeliveryService deliveries,
      DkimSigningService signatures,
      Clock clock) {
    this.reports = reports;
    this.settings = settings;
    this.destinations = new ReportDestinationResolver(names);
    this.deliveries = deliveries;
    this.signatures = signatures;
    this.clock = clock;
  }

  /** Has a node do its share from now on. */
  public void start(ActorSystem<?> system) {
    if (settings.isEmpty()) {
      reports.disableCounting();
      return;
    }
    reports.onCount(
        new DmarcFlushScheduler(
                reports::flush, reports::hasUnflushed, (delay, task) -> later(system, delay, task))
            ::requestFlush);
    system
        .scheduler()
        .scheduleWithFixedDelay(
            SEND_INTERVAL, SEND_INTERVAL, this::sendDue, system.executionContext());
    // A node that stops in order loses nothing.
    ClusterMembership.of(system)
        .runInEach(
            member ->
                CoordinatedShutdown.get(member)
                    .addTask(
                        CoordinatedShutdown.PhaseServiceRequestsDone(),
                        "tell what was counted for reports",
                        () -> reports.flush().thenApply(isTold -> Done.getInstance())));
  }

  private static void later(ActorSystem<?> system, Duration delay, Runnable task) {
    try {
      system.scheduler().scheduleOnce(delay, task, system.executionContext());
    } catch (IllegalStateException e) {
      // The system has ended, and with it who could be told.
    }
  }

  /** Sends all that is due and nobody else sends. Never fails. */
  public CompletionStage<Done> sendDue() {
    CompletionStage<Done> sent = CompletableFuture.completedStage(Done.getInstance());
    for (int ledger = 0; ledger < DmarcReportService.ledgers(); ledger++) {
      int next = ledger;
      sent = sent.thenCompose(done -> sendDue(next, MAX_REPORTS_PER_ROUND));
    }
    return sent;
  }

  private CompletionStage<Done> sendDue(int ledger, int most) {
    return reports
        .claimDue(ledger, clock.instant())
        .thenCompose(
            due ->
                due.isEmpty() || most == 0
                    ? CompletableFuture.completedStage(Done.getInstance())
                    : send(due.get()).thenCompose(done -> sendDue(ledger, most - 1)))
        .exceptionally(
            failure -> {
              log.info(
                  "Cannot check for due DMARC reports, retrying later: {}", failure.toString());
              return Done.getInstance();
            });
  }

  /** One that cannot be sent now is claimed again when its claim is over. */
  private CompletionStage<Done> send(DmarcDailyCounts report) {
    return destinations
        .resolve(report.policy().domain(), report.uris())
        .thenCompose(
            addresses -> {
              CompletionStage<Done> sent = CompletableFuture.completedStage(Done.getInstance());
              for (String address : addresses) {
                sent = sent.thenCompose(done -> send(report, address));
              }
              return sent;
            })
        .thenCompose(done -> reports.finish(report))
        .exceptionally(
            failure -> {
              log.warn(
                  "the DMARC report on {} for {} is not sent yet: {}",
                  report.day(),
                  report.policy().domain(),
                  failure.toString());
              return Done.getInstance();
            });
  }

  private CompletionStage<Done> send(DmarcDailyCounts report, String to) {
    RelayTlsSettings.Report own = settings.orElseThrow();
    DmarcReportMetadata header = header(report, own);
    ByteString text = text(report, header, own.from(), to);
    MailAddress from = address(own.from());
    return signatures
        .sign(from.domain(), Source.single(text))
        .thenCompose(
            signature ->
                deliveries.deliver(
                    new Envelope(Optional.of(from), List.of(address(to))),
                    ReportMessage.of(
                        content(header, to),
                        signature.orElse(ByteString.emptyByteString()).concat(text))))
        .thenApply(
            done -> {
              log.info("DMARC report {} to {}: submitted", header.id(), to);
              return Done.getInstance();
            });
  }

  private static DmarcReportMetadata header(DmarcDailyCounts report, RelayTlsSettings.Report own) {
    Instant begin = report.day().atStartOfDay(ZoneOffset.UTC).toInstant();
    return new DmarcReportMetadata(
        own.organization(),
        own.contact(),
        own.submitter(),
        report.day() + "." + report.policy().domain() + "@" + own.submitter(),
        begin,
        begin.plus(Duration.ofDays(1)).minusSeconds(1),
        report.policy());
  }

  /** The same at each attempt, but for its date. */
  private ByteString text(
      DmarcDailyCounts report, DmarcReportMetadata header, String from, String to) {
    ByteArrayOutputStream compressed = new ByteArrayOutputStream();
    try (DmarcReportWriter writer = new DmarcReportWriter(compressed, header)) {
      for (DmarcReportRow row : report.rows()) {
        writer.add(row);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return ReportMessage.text(
        from,
        to,
        clock.instant(),
        List.of(
            "Subject: " + header.subject().replace(" Submitter:", "\r\n Submitter:"),
            "Message-ID: <dmarc-report." + header.id() + ">"),
        "multipart/mixed",
        List.of(
            "This is a DMARC report on the mail of " + report.day() + " (UTC) in the name of",
            header.policy().domain() + ", by " + header.submitter() + ".",
            "The attachment is machine-readable (RFC 9990)."),
        new ReportMessage.ReportAttachment(
            "application/gzip",
            header.fileName(),
            ByteString.fromArrayUnsafe(compressed.toByteArray())));
  }

  private static ContentId content(DmarcReportMetadata header, String to) {
    UUID id =
        UUID.nameUUIDFromBytes(
            ("DMARC report " + header.id() + " to " + to).getBytes(StandardCharsets.UTF_8));
    return new ContentId(id.getMostSignificantBits(), id.getLeastSignificantBits());
  }

  private static MailAddress address(String text) {
    int at = text.lastIndexOf('@');
    return new MailAddress(text.substring(0, at), text.substring(at + 1).toLowerCase(Locale.ROOT));
  }
}
