/**
 * DMARC aggregate reports (RFC 9990): those we send to domains about mail received in their name,
 * and those our domains receive. {@link dev.staffetta.incoming.reports.ReportCounts} counts on each
 * node, {@link dev.staffetta.incoming.reports.ReportLedger} stores the data for the cluster, and
 * {@link dev.staffetta.incoming.reports.ReportSender} sends the reports that are due. The report
 * format is in {@code dev.staffetta.dmarc.report}.
 */
package dev.staffetta.incoming.reports;
