package dev.staffetta.jmap.mail.index;

/** An index record cannot be decoded, or contradicts another. The index must be rebuilt. */
final class DamagedIndexException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  DamagedIndexException(String problem) {
    super(problem);
  }

  DamagedIndexException(String problem, Throwable cause) {
    super(problem, cause);
  }

  static void check(boolean isConsistent, String problem) {
    if (!isConsistent) {
      throw new DamagedIndexException(problem);
    }
  }
}
