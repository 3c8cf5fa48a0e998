package dev.staffetta.spf;

import java.util.Locale;

/** The result code of an SPF check (RFC 7208 2.6). */
public enum SpfResult {
  /** There is no domain to check, or it says nothing of its servers. */
  NONE,
  /** The domain does not say whether the client may. */
  NEUTRAL,
  /** The client may send for the domain. */
  PASS,
  /** It may not. */
  FAIL,
  /** It probably may not. */
  SOFTFAIL,
  /** DNS does not answer now. */
  TEMPERROR,
  /** What the domain published cannot be read, or asks for too much. */
  PERMERROR;

  /** As Authentication-Results writes it (RFC 8601 2.7.2). */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
