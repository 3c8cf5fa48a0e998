package dev.staffetta.inbound.dmarcreports;

import com.fasterxml.jackson.annotation.JsonTypeName;
import dev.staffetta.dmarc.report.DmarcReportRow;
import dev.staffetta.dmarc.report.DmarcReportedMessage;
import dev.staffetta.dmarc.report.PublishedPolicy;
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
@JsonTypeName("DayOfDomain")
record DmarcDailyCounts(
    LocalDate day, PublishedPolicy policy, List<DmarcReportRow> rows, List<String> uris) {
  /** Whoever forges a domain chooses how many kinds of mail there are; the rest is not told. */
  static final int MAX_ROWS = 500;

  /** Of which domain and day it is. */
  record Key(LocalDate day, String domain) {}

  DmarcDailyCounts {
    rows = List.copyOf(rows);
    uris = List.copyOf(uris);
  }

  Key key() {
    return new Key(day, policy.domain());
  }

  /** The same with no more rows than there may be. */
  DmarcDailyCounts bounded() {
    return rows.size() <= MAX_ROWS
        ? this
        : new DmarcDailyCounts(day, policy, rows.subList(0, MAX_ROWS), uris);
  }

  /**
   * Both together; what the later says of the policy counts.
   *
   * @param mayGrow whether there may be more rows than here
   */
  DmarcDailyCounts plus(DmarcDailyCounts later, boolean mayGrow) {
    int most = mayGrow ? MAX_ROWS : rows.size();
    Map<DmarcReportedMessage, Long> counts = new LinkedHashMap<>();
    rows.forEach(row -> counts.put(row.mail(), row.count()));
    for (DmarcReportRow row : later.rows) {
      if (counts.size() < most || counts.containsKey(row.mail())) {
        counts.merge(row.mail(), row.count(), Long::sum);
      }
    }
    return new DmarcDailyCounts(
        day,
        later.policy,
        counts.entrySet().stream()
            .map(count -> new DmarcReportRow(count.getKey(), count.getValue()))
            .toList(),
        later.uris);
  }
}
