package dev.staffetta.inbound.dmarcreports;

import dev.staffetta.dmarc.DmarcResult;
import dev.staffetta.dmarc.report.DmarcReportRow;
import dev.staffetta.dmarc.report.DmarcReportedMessage;
import dev.staffetta.dmarc.report.PublishedPolicy;
import java.time.Clock;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The counts that a node has collected since its last flush, for domains that request reports. They
 * are bounded, because senders choose the domains. Thread-safe.
 */
public final class DmarcCountBuffer {
  /** Kinds of mails between two times that they are told. */
  static final int MAX_ROWS = 5_000;

  /** Of all that is told at a time: it goes to another node in one message. */
  static final int MAX_BYTES = 512 * 1024;

  private final Clock clock;
  private Map<DmarcDailyCounts.Key, Counts> days = new LinkedHashMap<>();
  private int kinds;
  private int bytes;

  private record Counts(
      DmarcResult.PublishedRecord published, Map<DmarcReportedMessage, Long> mails) {
    DmarcDailyCounts of(DmarcDailyCounts.Key key) {
      return new DmarcDailyCounts(
          key.day(),
          PublishedPolicy.of(published),
          mails.entrySet().stream()
              .map(count -> new DmarcReportRow(count.getKey(), count.getValue()))
              .toList(),
          published.record().reportUris());
    }
  }

  DmarcCountBuffer(Clock clock) {
    this.clock = clock;
  }

  /** A mail in a domain's name came in. */
  synchronized void count(DmarcResult.PublishedRecord published, DmarcReportedMessage mail) {
    DmarcDailyCounts.Key key =
        new DmarcDailyCounts.Key(
            LocalDate.ofInstant(clock.instant(), ZoneOffset.UTC), published.domain());
    Counts counts = days.get(key);
    boolean isKnown = counts != null && counts.mails().containsKey(mail);
    int more =
        (counts == null ? weight(published) : 0) + (isKnown ? 0 : ReportRowSizeEstimator.of(mail));
    if (published.record().reportUris().isEmpty()
        || (!isKnown && (kinds >= MAX_ROWS || ReportRowSizeEstimator.isTooLarge(mail)))
        || bytes + more > MAX_BYTES) {
      return;
    }
    bytes += more;
    if (counts == null) {
      counts = new Counts(published, new LinkedHashMap<>());
      days.put(key, counts);
    }
    counts.mails().merge(mail, 1L, Long::sum);
    kinds += isKnown ? 0 : 1;
  }

  private static int weight(DmarcResult.PublishedRecord published) {
    return 100
        + published.domain().length()
        + published.record().failureOptions().length()
        + published.record().reportUris().stream().mapToInt(String::length).sum();
  }

  synchronized boolean isEmpty() {
    return days.isEmpty();
  }

  /** All of it; the next count begins anew. */
  synchronized List<DmarcDailyCounts> drain() {
    List<DmarcDailyCounts> taken = new ArrayList<>();
    days.forEach((key, counts) -> taken.add(counts.of(key)));
    days = new LinkedHashMap<>();
    kinds = 0;
    bytes = 0;
    return taken;
  }
}
