package dev.staffetta.dmarc;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/**
 * What a domain asks receivers to do with mail that fails DMARC (RFC 9989 4.7), in order of
 * increasing strictness.
 */
public enum DmarcPolicy {
  NONE,
  QUARANTINE,
  REJECT;

  /** The policy of this name, in any letters. */
  public static Optional<DmarcPolicy> of(String text) {
    return Arrays.stream(values()).filter(policy -> policy.text().equalsIgnoreCase(text)).findAny();
  }

  /** As it stands in records and reports: {@code none}. */
  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** What is done while the domain tests it (RFC 9989 4.7, t). */
  DmarcPolicy milder() {
    return this == REJECT ? QUARANTINE : NONE;
  }

  DmarcPolicy orStricter(DmarcPolicy other) {
    return compareTo(other) >= 0 ? this : other;
  }
}
