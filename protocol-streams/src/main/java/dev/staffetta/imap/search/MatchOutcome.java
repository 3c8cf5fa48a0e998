package dev.staffetta.imap.search;

/** Whether a message matches, as far as is known yet. */
public enum MatchOutcome {
  YES,
  NO,
  /** More of the message must be read to decide. */
  UNKNOWN;

  public static MatchOutcome of(boolean matches) {
    return matches ? YES : NO;
  }

  /** Negates the outcome; UNKNOWN stays UNKNOWN. */
  public MatchOutcome not() {
    return switch (this) {
      case YES -> NO;
      case NO -> YES;
      case UNKNOWN -> UNKNOWN;
    };
  }
}
