package dev.staffetta.dmarc;

import java.util.Optional;

/**
 * The result of evaluating DMARC for a message.
 *
 * @param policy what is to be done: none, unless the verdict is {@code FAIL}
 * @param authorDomain whose name was checked, of A-labels; empty: the message names none
 * @param published the record that counted, and where it stands
 * @param isSpfAligned whether the envelope's sender vouches for the author's domain
 * @param isDkimAligned whether a signature does
 * @param reason in a sentence without a full stop, in printable ASCII
 * @param policyAtStake the same as {@code policy}, or for {@code TEMPERROR} the strictest policy
 *     that may apply once DNS answers
 */
public record DmarcResult(
    DmarcVerdict verdict,
    DmarcPolicy policy,
    Optional<String> authorDomain,
    Optional<PublishedRecord> published,
    boolean isSpfAligned,
    boolean isDkimAligned,
    String reason,
    DmarcPolicy policyAtStake) {
  /** A result that does not depend on a lookup that failed. */
  public DmarcResult(
      DmarcVerdict verdict,
      DmarcPolicy policy,
      Optional<String> authorDomain,
      Optional<PublishedRecord> published,
      boolean isSpfAligned,
      boolean isDkimAligned,
      String reason) {
    this(verdict, policy, authorDomain, published, isSpfAligned, isDkimAligned, reason, policy);
  }

  /**
   * What a domain publishes.
   *
   * @param domain where it stands: the author's, or one above it
   */
  public record PublishedRecord(String domain, DmarcRecord record) {}

  static DmarcResult withoutPolicy(
      DmarcVerdict verdict, Optional<String> authorDomain, String reason) {
    return new DmarcResult(
        verdict, DmarcPolicy.NONE, authorDomain, Optional.empty(), false, false, reason);
  }

  static DmarcResult temporaryError(String authorDomain, DmarcPolicy policyAtStake, String reason) {
    return new DmarcResult(
        DmarcVerdict.TEMPERROR,
        DmarcPolicy.NONE,
        Optional.of(authorDomain),
        Optional.empty(),
        false,
        false,
        reason,
        policyAtStake);
  }
}
