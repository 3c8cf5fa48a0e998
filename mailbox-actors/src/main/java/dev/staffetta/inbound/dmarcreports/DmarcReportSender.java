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
import dev.staffetta.store.jobs.Job;
import dev.staffetta.store.jobs.JobControl;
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

  /** The maximum number of reports sent per round and ledger; the next round continues. */
  private static final int MAX_REPORTS_PER_ROUND = 200;

  private final DmarcReportService reportService;
  private final Optional<RelayTlsSettings.Report> settings;
  private final ReportDestinationResolver destinations;
  private final DeliveryService deliveries;
  private final DkimSigningService dkimSigner;
  private final Clock clock;

  /**
   * Creates the sender.
   *
   * @param settings the identity under which reports are sent; empty to send none
   */
  public DmarcReportSender(
      DmarcReportService reportService,
      Optional<RelayTlsSettings.Report> settings,
      DnsResolver dns,
      DeliveryService deliveries,
      DkimSigningService dkimSigner,
      Clock clock) {
    this.reportService = reportService;
    this.settings = settings;
    this.destinations = new ReportDestinationResolver(dns);
    this.deliveries = deliveries;
    this.dkimSigner = dkimSigner;
    this.clock = clock;
  }

  /** Starts flushing counts and sending reports on this node. */
  public void start(ActorSystem<?> system, JobControl jobs) {
    if (settings.isEmpty()) {
      reportService.disableCounting();
      return;
    }
    reportService.onCount(
        new DmarcFlushScheduler(
                reportService::flush,
                reportService::hasUnflushed,
                (delay, task) -> schedule(system, delay, task))
            ::requestFlush);
    system
        .scheduler()
        .scheduleWithFixedDelay(
            SEND_INTERVAL,
            SEND_INTERVAL,
            () -> {
              if (!jobs.isPaused(Job.DMARC_REPORTS)) {
                sendDue();
              }
            },
            system.executionContext());
    ClusterMembership.of(system).runInEach(this::flushOnShutdown);
  }

  /**
   * Saves the counts when the node stops. A node that was marked down keeps them, and would only
   * delay its rejoin by waiting for ledgers that it cannot reach.
   */
  private void flushOnShutdown(ActorSystem<?> member) {
    CoordinatedShutdown shutdown = CoordinatedShutdown.get(member);
    shutdown.addTask(
        CoordinatedShutdown.PhaseServiceRequestsDone(),
        "save the counts for DMARC reports",
        () ->
            shutdown
                    .getShutdownReason()
                    .equals(Optional.of(CoordinatedShutdown.clusterDowningReason()))
                ? CompletableFuture.completedStage(Done.getInstance())
                : reportService.flush().thenApply(isConfirmed -> Done.getInstance()));
  }

  private static void schedule(ActorSystem<?> system, Duration delay, Runnable task) {
    try {
      system.scheduler().scheduleOnce(delay, task, system.executionContext());
    } catch (IllegalStateException e) {
      // The actor system has terminated, so no ledger can be reached anyway.
    }
  }

  /** Sends all due reports that no other node has claimed. Never fails. */
  public CompletionStage<Done> sendDue() {
    CompletionStage<Done> sent = CompletableFuture.completedStage(Done.getInstance());
    for (int ledger = 0; ledger < DmarcReportService.ledgers(); ledger++) {
      int next = ledger;
      sent = sent.thenCompose(done -> sendDue(next, MAX_REPORTS_PER_ROUND));
    }
    return sent;
  }

  private CompletionStage<Done> sendDue(int ledger, int remaining) {
    return reportService
        .claimDue(ledger, clock.instant())
        .thenCompose(
            due ->
                due.isEmpty() || remaining == 0
                    ? CompletableFuture.completedStage(Done.getInstance())
                    : send(due.get()).thenCompose(done -> sendDue(ledger, remaining - 1)))
        .exceptionally(
            failure -> {
              log.info(
                  "Cannot check for due DMARC reports, retrying later: {}", failure.toString());
              return Done.getInstance();
            });
  }

  /** Sends one report. If that fails, it is claimed again when its claim expires. */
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
        .thenCompose(done -> reportService.finish(report))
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
    RelayTlsSettings.Report reporter = settings.orElseThrow();
    DmarcReportMetadata header = header(report, reporter);
    ByteString text = text(report, header, reporter.from(), to);
    MailAddress from = address(reporter.from());
    return dkimSigner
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

  private static DmarcReportMetadata header(
      DmarcDailyCounts report, RelayTlsSettings.Report reporter) {
    Instant begin = report.day().atStartOfDay(ZoneOffset.UTC).toInstant();
    return new DmarcReportMetadata(
        reporter.organization(),
        reporter.contact(),
        reporter.submitter(),
        report.day() + "." + report.policy().domain() + "@" + reporter.submitter(),
        begin,
        begin.plus(Duration.ofDays(1)).minusSeconds(1),
        report.policy());
  }

  /** Builds the report message, which is the same at each attempt except for its date. */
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
