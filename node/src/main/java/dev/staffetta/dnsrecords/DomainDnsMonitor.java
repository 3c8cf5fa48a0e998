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

  /** Domains that are told of by name, of those in trouble. */
  private static final int MAX_REPORTED_DOMAINS = 100;

  /** Bounds the DNS queries of a round, however many domains there are. */
  static final int DOMAINS_PER_ROUND = 200;

  private final DomainDnsAdvisor advice;
  private final Function<DirectoryListing.Query, CompletionStage<Page<String>>> domains;
  private final BooleanSupplier isMine;
  private final MultiGauge gauge;
  private final MultiGauge deprecatedGauge;
  private final AtomicBoolean isLooking = new AtomicBoolean();

  /** What was wrong with each domain, as one text; none: nothing was. */
  private volatile Map<String, String> before = Map.of();

  /** The next round begins after this domain. */
  private volatile String cursor = "";

  /**
   * @param domains lists them
   * @param isMine whether this node is the one that looks
   */
  DomainDnsMonitor(
      DomainDnsAdvisor advice,
      Function<DirectoryListing.Query, CompletionStage<Page<String>>> domains,
      BooleanSupplier isMine,
      MeterRegistry meters) {
    this.advice = advice;
    this.domains = domains;
    this.isMine = isMine;
    this.gauge =
        MultiGauge.builder("staffetta.domain.dns.problems")
            .description("Missing or incorrect required DNS records, per affected domain")
            .register(meters);
    this.deprecatedGauge =
        MultiGauge.builder("staffetta.domain.troubles")
            .description("Deprecated: use staffetta_domain_dns_problems")
            .register(meters);
  }

  /** Begins, and ends with the actor system. */
  public static void start(
      ActorSystem<?> system,
      Duration interval,
      DomainDnsAdvisor advice,
      Function<DirectoryListing.Query, CompletionStage<Page<String>>> domains,
      BooleanSupplier isMine,
      MeterRegistry meters) {
    if (!interval.isZero()) {
      DomainDnsMonitor watch = new DomainDnsMonitor(advice, domains, isMine, meters);
      system
          .scheduler()
          .scheduleWithFixedDelay(
              INITIAL_DELAY, interval, watch::checkAll, system.executionContext());
    }
  }

  /**
   * Checks the next domains and those that are reported as wrong, unless the last round is still
   * running.
   */
  CompletionStage<Void> checkAll() {
    if (!isMine.getAsBoolean()) {
      tell(Map.of());
      return CompletableFuture.completedStage(null);
    }
    if (!isLooking.compareAndSet(false, true)) {
      return CompletableFuture.completedStage(null);
    }
    Map<String, DomainCheckReport> reports = new HashMap<>();
    CompletionStage<Void> inTurn =
        domains
            .apply(DirectoryListing.Query.ALL.withAfter(cursor).withLimit(DOMAINS_PER_ROUND))
            .thenCompose(
                page -> {
                  cursor = page.next().orElse("");
                  return Stream.concat(
                          page.items().stream(),
                          before.keySet().stream().sorted().limit(MAX_REPORTED_DOMAINS))
                      .distinct()
                      .reduce(
                          CompletableFuture.<Void>completedStage(null),
                          (last, domain) -> last.thenCompose(done -> checkAll(domain, reports)),
                          (one, other) -> other);
                });
    return inTurn.handle(
        (done, failure) -> {
          if (failure == null) {
            tell(reports);
          }
          isLooking.set(false);
          return null;
        });
  }

  /** One that cannot be looked at now has no trouble that anybody knows of. */
  private CompletionStage<Void> checkAll(String domain, Map<String, DomainCheckReport> reports) {
    return advice
        .checkInBackground(domain)
        .handle(
            (report, failure) -> {
              if (failure == null) {
                reports.put(domain, report);
              }
              return null;
            });
  }

  private void tell(Map<String, DomainCheckReport> reports) {
    Map<String, String> now = new HashMap<>();
    reports.forEach(
        (domain, report) -> {
          if (!report.right()) {
            now.put(domain, troubles(report));
          }
        });
    now.forEach(
        (domain, troubles) -> {
          if (!troubles.equals(before.get(domain))) {
            log.warn("{}: {}; 'staffetta domain check {}' has more", domain, troubles, domain);
          }
        });
    before = Map.copyOf(now);
    List<MultiGauge.Row<?>> rows =
        now.keySet().stream()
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
    gauge.register(rows, true);
    deprecatedGauge.register(rows, true);
  }

  private static String troubles(DomainCheckReport report) {
    return report.findings().stream()
        .filter(DomainCheckFinding::affectsMail)
        .map(
            one ->
                "%s %s is %s"
                    .formatted(
                        one.what(),
                        one.name(),
                        one.state() == DomainCheckFinding.State.MISSING ? "missing" : "wrong"))
        .distinct()
        .collect(Collectors.joining(", "));
  }
}
