package dev.staffetta.exchanger;

/**
 * What becomes of a message whose end has come.
 *
 * @param isKept whether it is kept, whatever is said
 * @param answer what is said; empty: nothing, and the connection is reset
 */
public record EndOfDataOutcome(boolean isKept, String answer) {
  /** Kept, and said to be. */
  public static final EndOfDataOutcome TAKEN = new EndOfDataOutcome(true, "250 2.0.0 taken");
}
