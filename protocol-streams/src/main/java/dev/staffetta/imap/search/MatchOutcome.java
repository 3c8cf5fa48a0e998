package dev.staffetta.imap.search;

/** Whether a message matches, as far as is known yet. */
public enum MatchOutcome {
  YES,
  NO,
  /** More must be read to tell. */
  UNKNOWN;

  public static MatchOutcome of(boolean matches) {
    return matches ? YES : NO;
  }

  /** The contrary. */
  public MatchOutcome not() {
    return switch (this) {
      case YES -> NO;
      case NO -> YES;
      case UNKNOWN -> UNKNOWN;
    };
  }
}
