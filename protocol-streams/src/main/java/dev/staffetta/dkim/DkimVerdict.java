package dev.staffetta.dkim;

import java.util.Locale;

/** The outcome of verifying a signature (RFC 8601 2.7.1). */
public enum DkimVerdict {
  /** The domain signed this message, as it is. */
  PASS,
  /** It did not, or not for now, or the message was changed since. */
  FAIL,
  /** It may have, in a way that says too little. */
  POLICY,
  /** The signature cannot be understood. */
  NEUTRAL,
  /** Nobody can say now. */
  TEMPERROR,
  /** Nobody will ever be able to say. */
  PERMERROR;

  /** As it stands in results: {@code pass}. */
  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }
}
