package dev.staffetta.store.keys;

/**
 * A partition refused a request, without any effect, because it has split and the sender did not
 * know. Carries no stack trace.
 */
public final class StaleLayoutException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final int partitionCount;

  public StaleLayoutException(int partitionCount) {
    super("there are at least " + partitionCount + " partitions by now", null, false, false);
    this.partitionCount = partitionCount;
  }

  /** The number of partitions after the split that the sender missed. */
  public int partitions() {
    return partitionCount;
  }
}
