package dev.staffetta.node;

/** Thrown when a node cannot start. Its one-sentence message says why and what to do. */
public final class NodeStartException extends Exception {
  private static final long serialVersionUID = 1L;

  private final boolean isWorthAnother;

  public NodeStartException(String sentence) {
    super(sentence);
    this.isWorthAnother = false;
  }

  public NodeStartException(String sentence, Throwable cause) {
    this(sentence, cause, false);
  }

  /**
   * @param isWorthAnother whether it may start if it begins again in the same process
   */
  NodeStartException(String sentence, Throwable cause, boolean isWorthAnother) {
    super(sentence, cause);
    this.isWorthAnother = isWorthAnother;
  }

  /** Whether nothing is wrong but that its cluster lost sight of it, and nothing of it is open. */
  boolean isRetryable() {
    return isWorthAnother;
  }
}
