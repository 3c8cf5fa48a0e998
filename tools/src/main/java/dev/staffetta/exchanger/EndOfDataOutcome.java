package dev.staffetta.exchanger;

/**
 * What the server does at the end of DATA.
 *
 * @param isKept whether it keeps the message, regardless of the reply
 * @param answer the reply; if empty, the connection is reset
 */
public record EndOfDataOutcome(boolean isKept, String answer) {
  /** The message is kept and acknowledged. */
  public static final EndOfDataOutcome TAKEN = new EndOfDataOutcome(true, "250 2.0.0 taken");
}
