package dev.staffetta.dkim;

import java.util.Optional;

/**
 * The result of verifying one DKIM signature.
 *
 * @param reason in words; contains no untrusted text
 * @param signer who is said to have signed; empty: that cannot be read
 */
public record DkimResult(DkimVerdict verdict, String reason, Optional<Signer> signer) {
  /**
   * Whose signature it is. Each part is of a form that can stand in any header.
   *
   * @param domain {@code d=}, of A-labels, lower-case
   * @param selector {@code s=}, the same
   * @param algorithm {@code a=}, lower-case
   * @param start of {@code b=}: tells signatures of one domain apart (RFC 6008 4)
   */
  public record Signer(String domain, String selector, String algorithm, String start) {}

  /** Whether the domain is known to have signed. */
  public boolean isPass() {
    return verdict == DkimVerdict.PASS;
  }
}
