package dev.staffetta.incoming.reports;

import dev.staffetta.dmarc.report.AggregateReport;
import dev.staffetta.dmarc.report.PublishedPolicy;
import dev.staffetta.dmarc.report.ReportRow;
import dev.staffetta.ports.RegisteredDomain;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A DMARC report that one of our domains received, reduced to what its table displays.
 *
 * @param sender the domain that vouches for the mail that brought it: anybody may say anything
 * @param organization as it calls itself
 * @param policy that it found
 * @param rows those of most messages
 * @param omitted messages of other rows
 */
public record ReceivedReport(
    String sender,
    String organization,
    String contact,
    String id,
    Instant begin,
    Instant end,
    PublishedPolicy policy,
    List<ReportRow> rows,
    long omitted) {
  /** A table of more is read by nobody. */
  static final int MOST_ROWS = 50;

  public ReceivedReport {
    rows = List.copyOf(rows);
  }

  static ReceivedReport of(AggregateReport report, String sender) {
    List<ReportRow> sorted =
        report.rows().stream()
            .map(ReceivedReport::withoutSignatures)
            .filter(row -> !RowWeight.isTooMuch(row.mail()))
            .sorted(Comparator.comparingLong(ReportRow::count).reversed())
            .toList();
    List<ReportRow> kept = sorted.subList(0, Math.min(MOST_ROWS, sorted.size()));
    long all = report.rows().stream().mapToLong(ReportRow::count).sum();
    return new ReceivedReport(
        sender,
        report.header().organization(),
        report.header().contact(),
        report.header().id(),
        report.header().begin(),
        report.header().end(),
        report.header().policy(),
        kept,
        report.omitted() + all - kept.stream().mapToLong(ReportRow::count).sum());
  }

  private static ReportRow withoutSignatures(ReportRow row) {
    return new ReportRow(row.mail().withoutSignatures(), row.count());
  }

  /**
   * Groups reports by their senders' registered domains, since subdomains cost a sender nothing.
   */
  static Collection<List<ReceivedReport>> bySender(List<ReceivedReport> reports) {
    return reports.stream()
        .collect(
            Collectors.groupingBy(
                report -> RegisteredDomain.of(report.sender),
                LinkedHashMap::new,
                Collectors.toList()))
        .values();
  }

  boolean isSame(ReceivedReport other) {
    return sender.equals(other.sender)
        && id.equals(other.id)
        && policy.domain().equals(other.policy.domain());
  }
}
