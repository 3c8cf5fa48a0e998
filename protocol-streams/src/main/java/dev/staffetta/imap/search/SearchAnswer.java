package dev.staffetta.imap.search;

/** Whether a message matches, as far as is known yet. */
public enum SearchAnswer {
  YES,
  NO,
  /** More must be read to tell. */
  UNKNOWN;

  public static SearchAnswer of(boolean matches) {
    return matches ? YES : NO;
  }

  /** The contrary. */
  public SearchAnswer not() {
    return switch (this) {
      case YES -> NO;
      case NO -> YES;
      case UNKNOWN -> UNKNOWN;
    };
  }
}
