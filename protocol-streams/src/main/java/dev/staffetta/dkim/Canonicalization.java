package dev.staffetta.dkim;

import java.util.Locale;

/**
 * A DKIM canonicalization algorithm, which determines how much a message may change in transit
 * without breaking its signature (RFC 6376 3.4).
 */
enum Canonicalization {
  /** Nothing. */
  SIMPLE,
  /** White space, and the case of fields' names. */
  RELAXED;

  static Canonicalization of(String text) throws DkimVerificationException {
    for (Canonicalization form : values()) {
      if (form.name().toLowerCase(Locale.ROOT).equals(text)) {
        return form;
      }
    }
    throw new DkimVerificationException(DkimVerdict.NEUTRAL, "unknown canonicalization (c=)");
  }

  /** A field in this form, without CRLF. */
  String canonicalize(DkimHeaderField field) {
    return this == SIMPLE ? field.octets() : field.relaxed();
  }

  BodyHasher newBodyHasher() {
    return this == SIMPLE ? new SimpleBodyHasher() : new RelaxedBodyHasher();
  }
}
