package dev.staffetta.incoming.reports;

import dev.staffetta.dmarc.report.PublishedPolicy;
import dev.staffetta.dmarc.report.ReportRow;
import dev.staffetta.dmarc.report.ReportedMail;
import java.time.LocalDate;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The counts of mail received in a domain's name on one day (UTC).
 *
 * @param policy that the domain published last
 * @param uris where it wants its reports
 */
record DayOfDomain(LocalDate day, PublishedPolicy policy, List<ReportRow> rows, List<String> uris) {
  /** Whoever forges a domain chooses how many kinds of mail there are; the rest is not told. */
  static final int MOST_ROWS = 500;

  /** Of which domain and day it is. */
  record Key(LocalDate day, String domain) {}

  DayOfDomain {
    rows = List.copyOf(rows);
    uris = List.copyOf(uris);
  }

  Key key() {
    return new Key(day, policy.domain());
  }

  /** The same with no more rows than there may be. */
  DayOfDomain bounded() {
    return rows.size() <= MOST_ROWS
        ? this
        : new DayOfDomain(day, policy, rows.subList(0, MOST_ROWS), uris);
  }

  /**
   * Both together; what the later says of the policy counts.
   *
   * @param mayGrow whether there may be more rows than here
   */
  DayOfDomain plus(DayOfDomain later, boolean mayGrow) {
    int most = mayGrow ? MOST_ROWS : rows.size();
    Map<ReportedMail, Long> counts = new LinkedHashMap<>();
    rows.forEach(row -> counts.put(row.mail(), row.count()));
    for (ReportRow row : later.rows) {
      if (counts.size() < most || counts.containsKey(row.mail())) {
        counts.merge(row.mail(), row.count(), Long::sum);
      }
    }
    return new DayOfDomain(
        day,
        later.policy,
        counts.entrySet().stream()
            .map(count -> new ReportRow(count.getKey(), count.getValue()))
            .toList(),
        later.uris);
  }
}
