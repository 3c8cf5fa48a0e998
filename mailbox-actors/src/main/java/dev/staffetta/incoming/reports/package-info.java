/**
 * DMARC aggregate reports (RFC 9990): those we send to domains about mail received in their name,
 * and those our domains receive. {@link dev.staffetta.incoming.reports.DmarcCountBuffer} counts on
 * each node, {@link dev.staffetta.incoming.reports.DmarcLedgerEntity} stores the data for the
 * cluster, and {@link dev.staffetta.incoming.reports.DmarcReportSender} sends the reports that are
 * due. The report format is in {@code dev.staffetta.dmarc.report}.
 */
package dev.staffetta.incoming.reports;
