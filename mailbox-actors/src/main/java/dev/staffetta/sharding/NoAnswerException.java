package dev.staffetta.sharding;

/**
 * Another node is unreachable, does not serve a {@link NodeCall}, or did not reply in time. It may
 * still have executed the request.
 */
public final class NoAnswerException extends RuntimeException {
  private static final long serialVersionUID = 1;

  NoAnswerException(String message) {
    super(message);
  }

  NoAnswerException(String message, Throwable cause) {
    super(message, cause);
  }
}
