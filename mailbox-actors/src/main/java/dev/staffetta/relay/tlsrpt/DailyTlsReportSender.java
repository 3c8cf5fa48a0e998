package dev.staffetta.relay.tlsrpt;

import dev.staffetta.config.RelayTlsSettings;
import dev.staffetta.model.Envelope;
import dev.staffetta.model.MailAddress;
import dev.staffetta.ports.DeliveryService;
import dev.staffetta.ports.DkimSigningService;
import java.net.URI;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the reports of completed days to the domains that request them (RFC 8460 3, 5). A domain's
 * results are discarded once its report is sent, if it requests none, or after delivery has failed
 * for a day.
 */
final class DailyTlsReportSender {
  private static final ByteString NO_SIGNATURE = ByteString.emptyByteString();
  private static final Logger LOG = LoggerFactory.getLogger(DailyTlsReportSender.class);

  /** How long a report is retried before it is dropped (RFC 8460 5.4). */
  private static final Duration RETRY_PERIOD = Duration.ofDays(1);

  private final RelayTlsSettings.Report settings;
  private final TlsResultCollector results;
  private final TlsReportNetwork network;
  private final DeliveryService deliveries;
  private final DkimSigningService dkimSigner;
  private final DirectReportMailer directMailer;
  private final Clock clock;
  private final Duration delayAfterMidnight;

  /**
   * Creates a sender.
   *
   * @param delayAfterMidnight the wait after midnight, so that not all servers report at once (RFC
   *     8460 4.1)
   */
  DailyTlsReportSender(
      RelayTlsSettings.Report settings,
      TlsResultCollector results,
      TlsReportNetwork network,
      DeliveryService deliveries,
      DkimSigningService dkimSigner,
      DirectReportMailer directMailer,
      Clock clock,
      Duration delayAfterMidnight) {
    this.settings = settings;
    this.results = results;
    this.network = network;
    this.deliveries = deliveries;
    this.dkimSigner = dkimSigner;
    this.directMailer = directMailer;
    this.clock = clock;
    this.delayAfterMidnight = delayAfterMidnight;
  }

  /** Sends all due reports, one domain at a time. Never fails. */
  CompletionStage<Void> sendDue() {
    Instant now = clock.instant();
    List<TlsReport> due = new ArrayList<>();
    results
        .all()
        .forEach(
            (day, dayResults) -> {
              if (!now.isBefore(end(day).plus(delayAfterMidnight))) {
                due.addAll(reports(day, dayResults));
              }
            });
    CompletionStage<Void> sent = CompletableFuture.completedStage(null);
    for (TlsReport report : due) {
      sent = sent.thenCompose(before -> send(report, now));
    }
    return sent;
  }

  private static Instant end(LocalDate day) {
    return day.plusDays(1).atStartOfDay(ZoneOffset.UTC).toInstant();
  }

  private List<TlsReport> reports(LocalDate day, List<TlsPolicyResults> dayResults) {
    Map<String, List<TlsPolicyResults>> byDomain = new LinkedHashMap<>();
    dayResults.forEach(
        result ->
            byDomain
                .computeIfAbsent(result.policy().domain(), domain -> new ArrayList<>())
                .add(result));
    return byDomain.entrySet().stream()
        .map(
            entry ->
                new TlsReport(
                    settings.organization(),
                    settings.contact(),
                    settings.submitter(),
                    results.reporter(),
                    entry.getKey(),
                    day,
                    entry.getValue()))
        .toList();
  }

  private CompletionStage<Void> send(TlsReport report, Instant now) {
    return CompletableFuture.completedStage("_smtp._tls." + report.domain())
        .thenCompose(network::txtRecords)
        .thenCompose(records -> sendAll(report, TlsReportAddresses.of(records), now))
        .handle(
            (sent, failure) -> {
              boolean isTooLate =
                  !now.isBefore(end(report.day()).plus(delayAfterMidnight).plus(RETRY_PERIOD));
              if (failure != null) {
                LOG.warn(
                    "the TLS report {} could not be sent, {}: {}",
                    report.id(),
                    isTooLate ? "giving up" : "will retry",
                    failure.toString());
              }
              if (failure == null || isTooLate) {
                results.forget(report.day(), report.domain());
              }
              return null;
            });
  }

  /**
   * Sends to all addresses, and succeeds if any one does (RFC 8460 3), since a retry would send
   * duplicates to the others.
   */
  private CompletionStage<Void> sendAll(TlsReport report, List<URI> addresses, Instant now) {
    if (addresses.isEmpty()) {
      return CompletableFuture.completedStage(null);
    }
    List<CompletableFuture<Optional<Throwable>>> sent = new ArrayList<>();
    for (URI address : addresses) {
      sent.add(
          CompletableFuture.completedStage(address)
              .thenCompose(to -> send(report, to, now))
              .handle(
                  (done, failure) -> {
                    LOG.info(
                        "TLS report {} to {}: {}",
                        report.id(),
                        address,
                        failure == null ? "sent" : failure.toString());
                    return Optional.ofNullable(failure);
                  })
              .toCompletableFuture());
    }
    return CompletableFuture.allOf(sent.toArray(CompletableFuture<?>[]::new))
        .thenCompose(
            all ->
                sent.stream().allMatch(attempt -> attempt.join().isPresent())
                    ? CompletableFuture.failedStage(sent.get(0).join().orElseThrow())
                    : CompletableFuture.completedStage(null));
  }

  private CompletionStage<Void> send(TlsReport report, URI address, Instant now) {
    return address.getScheme().equalsIgnoreCase("https")
        ? network
            .post(address, report.compressed())
            .thenAccept(DailyTlsReportSender::requireSuccess)
        : mail(report, address.getSchemeSpecificPart(), now);
  }

  private static void requireSuccess(int status) {
    if (status < 200 || status > 299) {
      throw new IllegalStateException("the server replied " + status);
    }
  }

  private CompletionStage<Void> mail(TlsReport report, String to, Instant now) {
    MailAddress from = address(settings.from());
    MailAddress recipient = address(to);
    ByteString text = ReportMessage.text(report, settings.from(), to, now);
    return dkimSigner
        .sign(from.domain(), Source.single(text))
        .thenCompose(
            signature -> {
              if (signature.isEmpty()) {
                LOG.warn(
                    "the TLS report {} is not signed, and is going to be ignored (RFC 8460 3):"
                        + " {} has no DKIM key here",
                    report.id(),
                    from.domain());
              }
              return deliver(
                  from, recipient, ReportMessage.of(signature.orElse(NO_SIGNATURE).concat(text)));
            });
  }

  private CompletionStage<Void> deliver(MailAddress from, MailAddress to, ReportMessage mail) {
    return deliveries
        .find(to)
        .thenCompose(
            status ->
                switch (status) {
                  case LOCAL, FULL, SUSPENDED, UNVERIFIED ->
                      deliveries.deliver(new Envelope(Optional.of(from), List.of(to)), mail);
                  case REMOTE -> directMailer.send(from, to, mail);
                  case UNKNOWN, RETURN, RESTRICTED ->
                      CompletableFuture.failedStage(
                          new IllegalStateException("there is no " + to + " here"));
                });
  }

  private static MailAddress address(String text) {
    int at = text.lastIndexOf('@');
    return new MailAddress(text.substring(0, at), text.substring(at + 1).toLowerCase(Locale.ROOT));
  }
}
