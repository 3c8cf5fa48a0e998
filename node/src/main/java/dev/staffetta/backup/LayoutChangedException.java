package dev.staffetta.backup;

/**
 * A partition had to be read again and has split since, so its snapshot is inconsistent with the
 * others.
 */
final class LayoutChangedException extends RuntimeException {
  LayoutChangedException(int partition) {
    super("partition " + partition + " was split during the backup");
  }
}
