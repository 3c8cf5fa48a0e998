package dev.staffetta.dnsrecords;

import dev.staffetta.model.Page;
import dev.staffetta.ports.DirectoryListing;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Periodically checks the domains' DNS records, one domain at a time, so that the operator hears
 * when one becomes wrong. Only one node of the cluster does this.
 *
 * <p>One check runs at a time, and only that check changes the remembered results.
 */
public final class DomainDnsMonitor {
  private static final Logger log = LoggerFactory.getLogger(DomainDnsMonitor.class);
  private static final Duration INITIAL_DELAY = Duration.ofMinutes(1);

  /** The maximum number of domains with problems that are reported by name. */
  private static final int MAX_REPORTED_DOMAINS = 100;

  /** Bounds the DNS queries of a round, however many domains there are. */
  static final int DOMAINS_PER_ROUND = 200;

  private final DomainDnsAdvisor advisor;
  private final Function<DirectoryListing.Query, CompletionStage<Page<String>>> listDomains;
  private final BooleanSupplier isResponsibleNode;
  private final MultiGauge problemsGauge;
  private final MultiGauge deprecatedGauge;
  private final AtomicBoolean isChecking = new AtomicBoolean();

  /**
   * The problems of each domain in the previous round, as text. Domains without problems are
   * absent.
   */
  private volatile Map<String, String> previousProblems = Map.of();

  /** The next round begins after this domain. */
  private volatile String cursor = "";

  /**
   * Creates the monitor.
   *
   * @param listDomains lists a page of domains
   * @param isResponsibleNode whether this node is the one that runs the checks
   */
  DomainDnsMonitor(
      DomainDnsAdvisor advisor,
      Function<DirectoryListing.Query, CompletionStage<Page<String>>> listDomains,
      BooleanSupplier isResponsibleNode,
      MeterRegistry meters) {
    this.advisor = advisor;
    this.listDomains = listDomains;
    this.isResponsibleNode = isResponsibleNode;
    this.problemsGauge =
        MultiGauge.builder("staffetta.domain.dns.problems")
            .description("Missing or incorrect required DNS records, per affected domain")
            .register(meters);
    this.deprecatedGauge =
        MultiGauge.builder("staffetta.domain.troubles")
            .description("Deprecated: use staffetta_domain_dns_problems")
            .register(meters);
  }

  /** Schedules the checks until the actor system terminates. A zero interval disables them. */
  public static void start(
      ActorSystem<?> system,
      Duration interval,
      DomainDnsAdvisor advisor,
      Function<DirectoryListing.Query, CompletionStage<Page<String>>> listDomains,
      BooleanSupplier isResponsibleNode,
      MeterRegistry meters) {
    if (!interval.isZero()) {
      DomainDnsMonitor monitor =
          new DomainDnsMonitor(advisor, listDomains, isResponsibleNode, meters);
      system
          .scheduler()
          .scheduleWithFixedDelay(
              INITIAL_DELAY, interval, monitor::checkAll, system.executionContext());
    }
  }

  /**
   * Checks the next domains and those that are reported as wrong, unless the last round is still
   * running.
   */
  CompletionStage<Void> checkAll() {
    if (!isResponsibleNode.getAsBoolean()) {
      publishResults(Map.of());
      return CompletableFuture.completedStage(null);
    }
    if (!isChecking.compareAndSet(false, true)) {
      return CompletableFuture.completedStage(null);
    }
    Map<String, DomainCheckReport> reports = new HashMap<>();
    CompletionStage<Void> round =
        listDomains
            .apply(DirectoryListing.Query.ALL.withAfter(cursor).withLimit(DOMAINS_PER_ROUND))
            .thenCompose(
                page -> {
                  cursor = page.next().orElse("");
                  return Stream.concat(
                          page.items().stream(),
                          previousProblems.keySet().stream().sorted().limit(MAX_REPORTED_DOMAINS))
                      .distinct()
                      .reduce(
                          CompletableFuture.<Void>completedStage(null),
                          (last, domain) -> last.thenCompose(done -> checkAll(domain, reports)),
                          (one, other) -> other);
                });
    return round.handle(
        (done, failure) -> {
          if (failure == null) {
            publishResults(reports);
          }
          isChecking.set(false);
          return null;
        });
  }

  /** Checks one domain. If the check itself fails, no problem is reported for the domain. */
  private CompletionStage<Void> checkAll(String domain, Map<String, DomainCheckReport> reports) {
    return advisor
        .checkInBackground(domain)
        .handle(
            (report, failure) -> {
              if (failure == null) {
                reports.put(domain, report);
              }
              return null;
            });
  }

  private void publishResults(Map<String, DomainCheckReport> reports) {
    Map<String, String> currentProblems = new HashMap<>();
    reports.forEach(
        (domain, report) -> {
          if (!report.right()) {
            currentProblems.put(domain, describeProblems(report));
          }
        });
    currentProblems.forEach(
        (domain, problems) -> {
          if (!problems.equals(previousProblems.get(domain))) {
            log.warn("{}: {}; 'staffetta domain check {}' has more", domain, problems, domain);
          }
        });
    previousProblems = Map.copyOf(currentProblems);
    List<MultiGauge.Row<?>> rows =
        currentProblems.keySet().stream()
            .sorted()
            .limit(MAX_REPORTED_DOMAINS)
            .map(
                domain ->
                    MultiGauge.Row.of(
                        Tags.of("domain", domain),
                        reports.get(domain).findings().stream()
                            .filter(DomainCheckFinding::affectsMail)
                            .count()))
            .collect(Collectors.toList());
    problemsGauge.register(rows, true);
    deprecatedGauge.register(rows, true);
  }

  private static String describeProblems(DomainCheckReport report) {
    return report.findings().stream()
        .filter(DomainCheckFinding::affectsMail)
        .map(
            finding ->
                "%s %s is %s"
                    .formatted(
                        finding.what(),
                        finding.name(),
                        finding.state() == DomainCheckFinding.State.MISSING ? "missing" : "wrong"))
        .distinct()
        .collect(Collectors.joining(", "));
  }
}
