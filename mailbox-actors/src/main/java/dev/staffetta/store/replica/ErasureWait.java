package dev.staffetta.store.replica;

/**
 * What erasure is doing or waiting for, in words for operators.
 *
 * @param isBlocked whether it cannot continue without an operator
 */
public record ErasureWait(String text, boolean isBlocked) {
  public static ErasureWait working(String text) {
    return new ErasureWait(text, false);
  }

  public static ErasureWait blocked(String text) {
    return new ErasureWait(text, true);
  }

  public ErasureWait inPartition(int partition) {
    return new ErasureWait("partition " + partition + ": " + text, isBlocked);
  }
}
