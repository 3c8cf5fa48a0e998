package dev.staffetta.dmarc.report;

import java.util.List;

/**
 * A received DMARC aggregate report.
 *
 * @param omitted messages of rows that were too many to keep
 */
public record AggregateReport(DmarcReportMetadata header, List<DmarcReportRow> rows, long omitted) {
  public AggregateReport {
    rows = List.copyOf(rows);
  }
}
