package dev.staffetta.relay.tlsrpt;

import dev.staffetta.smtp.client.TlsPolicy;
import java.time.Clock;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Collects the TLS results of this node's sessions by day (UTC) and policy. Thread-safe. Senders
 * choose the domains, so the amount kept is bounded.
 */
public final class TlsResultCollector {
  /** Policies of a day; what comes after is not counted. */
  static final int MAX_POLICIES = 20_000;

  /** Kinds of failures of one policy; what comes after is counted without them. */
  static final int MAX_KINDS = 50;

  /** About what all days may take of the memory; what comes after is not counted. */
  static final long MAX_BYTES = 32 * 1024 * 1024;

  /** Of one policy: its domain chooses how much it says. */
  static final int MAX_BYTES_OF_POLICY = 12 * 1024;

  private static final int OBJECT_OVERHEAD_BYTES = 200;

  private final boolean isGathering;
  private final Clock clock;
  private final TreeMap<LocalDate, Day> days = new TreeMap<>();
  private String reporter = UUID.randomUUID().toString().substring(0, 8);
  private boolean isChanged;
  private long bytes;

  private static final class Day {
    private final Map<String, Map<TlsPolicy, Counts>> domains = new LinkedHashMap<>();
    private int policies;

    private Optional<Counts> known(TlsPolicy policy) {
      return Optional.ofNullable(domains.getOrDefault(policy.domain(), Map.of()).get(policy));
    }

    private void add(TlsPolicy policy, Counts counts) {
      domains.computeIfAbsent(policy.domain(), d -> new LinkedHashMap<>()).put(policy, counts);
      counts.isKept = true;
      policies++;
    }
  }

  private static final class Counts {
    /** Otherwise there was no room for its policy, and it is forgotten at once. */
    private boolean isKept;

    private long succeeded;
    private long failed;
    private final Map<TlsSessionFailure, Long> failures = new LinkedHashMap<>();
  }

  private TlsResultCollector(boolean isGathering, Clock clock) {
    this.isGathering = isGathering;
    this.clock = clock;
  }

  /** Counts nothing. */
  public static TlsResultCollector none() {
    return new TlsResultCollector(false, Clock.systemUTC());
  }

  /** Counts by the day of a clock. */
  public static TlsResultCollector collecting(Clock clock) {
    return new TlsResultCollector(true, clock);
  }

  /** Whether anything is counted. */
  public boolean isCollecting() {
    return isGathering;
  }

  /** A session had the TLS that the policy asks for. */
  public synchronized void succeeded(TlsPolicy policy) {
    Counts counts = counts(today(), policy);
    counts.succeeded++;
  }

  /** A session had not, or there was none because of that. */
  public synchronized void failed(TlsPolicy policy, TlsSessionFailure failure) {
    Counts counts = counts(today(), policy);
    counts.failed++;
    fail(counts, failure, 1);
  }

  private Counts counts(LocalDate day, TlsPolicy policy) {
    if (!isGathering) {
      return new Counts();
    }
    isChanged = true;
    Day ofDay = days.computeIfAbsent(day, d -> new Day());
    Optional<Counts> known = ofDay.known(policy);
    if (known.isPresent()) {
      return known.get();
    }
    Counts counts = new Counts();
    int weight = bytes(policy);
    if (ofDay.policies < MAX_POLICIES
        && weight <= MAX_BYTES_OF_POLICY
        && bytes + weight <= MAX_BYTES) {
      ofDay.add(policy, counts);
      bytes += weight;
    }
    return counts;
  }

  private void fail(Counts counts, TlsSessionFailure failure, long times) {
    if (!counts.isKept) {
      return;
    }
    boolean isKnown = counts.failures.containsKey(failure);
    int weight = isKnown ? 0 : bytes(failure);
    if (isKnown || (counts.failures.size() < MAX_KINDS && bytes + weight <= MAX_BYTES)) {
      counts.failures.merge(failure, times, Long::sum);
      bytes += weight;
    }
  }

  private static int bytes(TlsPolicy policy) {
    return OBJECT_OVERHEAD_BYTES
        + policy.domain().length()
        + Stream.concat(policy.lines().stream(), policy.mxHosts().stream())
            .mapToInt(String::length)
            .sum();
  }

  private static int bytes(TlsSessionFailure failure) {
    return OBJECT_OVERHEAD_BYTES + failure.mxHost().length() + failure.reason().length();
  }

  LocalDate today() {
    return LocalDate.ofInstant(clock.instant(), ZoneOffset.UTC);
  }

  /** All there is. */
  synchronized Map<LocalDate, List<TlsPolicyResults>> all() {
    Map<LocalDate, List<TlsPolicyResults>> all = new TreeMap<>();
    days.forEach((day, ofDay) -> all.put(day, results(ofDay)));
    return all;
  }

  private static List<TlsPolicyResults> results(Day ofDay) {
    List<TlsPolicyResults> results = new ArrayList<>();
    for (Map<TlsPolicy, Counts> ofDomain : ofDay.domains.values()) {
      ofDomain.forEach(
          (policy, counts) ->
              results.add(
                  new TlsPolicyResults(policy, counts.succeeded, counts.failed, counts.failures)));
    }
    return results;
  }

  /** Names this node among those that count, the same after a restart: a report's id has it. */
  synchronized String reporter() {
    return reporter;
  }

  /** The name before a restart. */
  synchronized void reporter(String name) {
    reporter = name;
  }

  /** Adds what was counted before a restart. */
  synchronized void add(LocalDate day, TlsPolicyResults results) {
    Counts counts = counts(day, results.policy());
    counts.succeeded += results.succeeded();
    counts.failed += results.failed();
    results.failures().forEach((failure, times) -> fail(counts, failure, times));
  }

  /** A domain's results of a day are no longer needed. */
  synchronized void forget(LocalDate day, String domain) {
    Day ofDay = days.getOrDefault(day, new Day());
    Map<TlsPolicy, Counts> forgotten = ofDay.domains.remove(domain);
    if (forgotten != null) {
      isChanged = true;
      ofDay.policies -= forgotten.size();
      forgotten.forEach(
          (policy, counts) ->
              bytes -=
                  bytes(policy)
                      + counts.failures.keySet().stream()
                          .mapToInt(TlsResultCollector::bytes)
                          .sum());
      if (ofDay.domains.isEmpty()) {
        days.remove(day);
      }
    }
  }

  /** What was new could not be kept. */
  synchronized void markChanged() {
    isChanged = true;
  }

  /** Whether there is something new since this was last asked. */
  synchronized boolean takeChanged() {
    boolean was = isChanged;
    isChanged = false;
    return was;
  }
}
