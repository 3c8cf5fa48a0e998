package dev.staffetta.store.keys;

/**
 * A partition refused a request, without any effect, because it has split and the sender did not
 * know. Carries no stack trace.
 */
public final class StaleLayoutException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final int partitions;

  public StaleLayoutException(int partitions) {
    super("there are at least " + partitions + " partitions by now", null, false, false);
    this.partitions = partitions;
  }

  /** How many there were after that split. */
  public int partitions() {
    return partitions;
  }
}
