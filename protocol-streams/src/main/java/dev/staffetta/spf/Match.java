package dev.staffetta.spf;

/** The result of evaluating a mechanism against a client. */
sealed interface Match {
  /** It is, or it is not. */
  record Known(boolean isMatch) implements Match {}

  /** That cannot be said, and so the whole check ends. */
  record Broken(Outcome outcome) implements Match {}

  static Match of(boolean isMatch) {
    return new Known(isMatch);
  }

  static Match broken(SpfResult result, String reason) {
    return new Broken(Outcome.of(result, reason));
  }
}
