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

  static Canonicalization of(String text) throws DkimFault {
    for (Canonicalization form : values()) {
      if (form.name().toLowerCase(Locale.ROOT).equals(text)) {
        return form;
      }
    }
    throw new DkimFault(DkimVerdict.NEUTRAL, "its canonicalization (c=) is unknown");
  }

  /** A field in this form, without CRLF. */
  String form(HeaderField field) {
    return this == SIMPLE ? field.octets() : field.relaxed();
  }

  CanonicalBody newBody() {
    return this == SIMPLE ? new SimpleBody() : new RelaxedBody();
  }
}
