package dev.staffetta.dmarc;

import java.util.Locale;

/** The outcome of a DMARC check (RFC 9989 5.3.5). */
public enum DmarcVerdict {
  /** The author's domain vouches for the message. */
  PASS,
  /** It does not. */
  FAIL,
  /** It does not say how to tell, or there is no author's domain. */
  NONE,
  /** DNS does not answer now. */
  TEMPERROR;

  /** As it stands in results: {@code pass}. */
  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }
}
