package dev.staffetta.incoming.reports;

import dev.staffetta.sharding.ValueForms;

/** Codecs for DMARC report data sent between nodes. Instantiated by Pekko. */
public final class ReportForms extends ValueForms {
  private static final long serialVersionUID = 1;

  public ReportForms() {
    bytes(DayOfDomain.class, ReportEncoding::bytes, ReportEncoding::dayOf);
    bytes(ReceivedReport.class, ReportEncoding::bytes, ReportEncoding::reportOf);
  }
}
