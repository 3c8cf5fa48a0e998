package dev.staffetta.node;

/** Thrown when a node cannot start. Its one-sentence message says why and what to do. */
public final class NodeStartException extends Exception {
  private static final long serialVersionUID = 1L;

  private final boolean isRetryable;

  public NodeStartException(String message) {
    super(message);
    this.isRetryable = false;
  }

  public NodeStartException(String message, Throwable cause) {
    this(message, cause, false);
  }

  /**
   * Creates the exception.
   *
   * @param isRetryable whether another start in the same process may succeed
   */
  NodeStartException(String message, Throwable cause, boolean isRetryable) {
    super(message, cause);
    this.isRetryable = isRetryable;
  }

  /**
   * Whether another start may succeed: the node only lost its membership, and nothing was left
   * open.
   */
  boolean isRetryable() {
    return isRetryable;
  }
}
