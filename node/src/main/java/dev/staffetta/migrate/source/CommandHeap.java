package dev.staffetta.migrate.source;

import com.google.common.math.LongMath;
import java.math.RoundingMode;

/**
 * Refuses a folder whose list of messages cannot fit the heap of an import command. The estimates
 * are close to the least that a message takes, so that a folder that fits is not refused.
 */
record CommandHeap(long maxBytes) {
  private static final int LISTED_MESSAGE_BYTES = 500;
  private static final int MESSAGE_IN_FILE_BYTES = 700;
  private static final int IMPORTED_MESSAGE_BYTES = 300;

  /** For everything other than the list, such as the batches of an upload. */
  private static final long RESERVED_BYTES = 32 << 20;

  /** Allows for long file names, keywords, and the records that a repeated import reads. */
  private static final int RECOMMENDED_BYTES_PER_MESSAGE = 2000;

  static CommandHeap ofProcess() {
    return new CommandHeap(Runtime.getRuntime().maxMemory());
  }

  /** The most files of a directory, or messages of an mbox file, that fit. */
  long maxMessagesInFiles() {
    return (maxBytes - RESERVED_BYTES) / MESSAGE_IN_FILE_BYTES;
  }

  void requireRoom(String folder, long listed, long imported) {
    double bytes =
        (double) listed * LISTED_MESSAGE_BYTES + (double) imported * IMPORTED_MESSAGE_BYTES;
    if (bytes > maxBytes - RESERVED_BYTES) {
      throw exceeded(folder, Math.max(listed, imported));
    }
  }

  ImportLimits.ExceededException exceeded(String folder, long messages) {
    long bytes =
        LongMath.saturatedAdd(
            LongMath.saturatedMultiply(messages, RECOMMENDED_BYTES_PER_MESSAGE), RESERVED_BYTES);
    return new ImportLimits.ExceededException(
        "%s: a list of %d messages does not fit the command's heap; import this account with STAFFETTA_HEAP=%dg"
            .formatted(folder, messages, LongMath.divide(bytes, 1 << 30, RoundingMode.UP)));
  }
}
