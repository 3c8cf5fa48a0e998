package dev.staffetta.dmarc.report;

/**
 * A row of an aggregate report: a group of messages with the same reported properties.
 *
 * @param count how many
 */
public record ReportRow(ReportedMail mail, long count) {}
