package dev.staffetta.dmarc.report;

import java.time.Instant;

/**
 * The metadata of an aggregate report: who reports, and on what (RFC 9990 3.1.1.3).
 *
 * @param organization its name
 * @param contact an address for questions
 * @param submitter the domain that reports
 * @param id unique among its reports to the domain, of the form of a Message-ID (RFC 9990 3.5.1)
 * @param begin of the time that is reported
 * @param end its last second
 * @param policy whose mail it is about
 */
public record DmarcReportMetadata(
    String organization,
    String contact,
    String submitter,
    String id,
    Instant begin,
    Instant end,
    PublishedPolicy policy) {
  /** The name of the file (RFC 9990 3.5.2). */
  public String fileName() {
    return "%s!%s!%d!%d!%s.xml.gz"
        .formatted(
            submitter,
            policy.domain(),
            begin.getEpochSecond(),
            end.getEpochSecond(),
            id.replaceAll("@.*|[^A-Za-z0-9]", ""));
  }

  /** The subject of the mail that brings it (RFC 9990 3.5.2). */
  public String subject() {
    return "Report Domain: %s Submitter: %s Report-ID: <%s>"
        .formatted(policy.domain(), submitter, id);
  }
}
