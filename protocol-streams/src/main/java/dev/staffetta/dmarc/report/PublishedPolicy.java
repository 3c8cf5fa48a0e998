package dev.staffetta.dmarc.report;

import dev.staffetta.dmarc.DmarcPolicy;
import dev.staffetta.dmarc.DmarcRecord;
import dev.staffetta.dmarc.DmarcResult;
import java.util.Optional;

/**
 * The DMARC policy that the domain published (RFC 9990 3.1.1.5).
 *
 * @param domain where the record stands
 * @param subdomains the policy for those below that exist
 * @param missing and for those that do not
 * @param failureOptions {@code fo}
 */
public record PublishedPolicy(
    String domain,
    DmarcPolicy policy,
    Optional<DmarcPolicy> subdomains,
    Optional<DmarcPolicy> missing,
    boolean isDkimStrict,
    boolean isSpfStrict,
    boolean isTest,
    String failureOptions) {
  /** As a check found it. */
  public static PublishedPolicy of(DmarcResult.PublishedRecord published) {
    DmarcRecord record = published.record();
    return new PublishedPolicy(
        published.domain(),
        record.policy(),
        record.subdomains(),
        record.missing(),
        record.isDkimStrict(),
        record.isSpfStrict(),
        record.isTest(),
        record.failureOptions());
  }
}
