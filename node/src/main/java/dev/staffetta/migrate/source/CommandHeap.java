package dev.staffetta.migrate.source;

import com.google.common.math.LongMath;
import java.math.RoundingMode;
import java.util.HashMap;
import java.util.Map;

/**
 * Refuses a folder whose list of messages cannot fit the heap of an import command, beside the
 * lists of the other imports. The estimates are close to the least that a message takes, so that a
 * folder that fits is not refused. Thread-safe; each import must stay on one thread.
 */
final class CommandHeap {
  private static final int LISTED_MESSAGE_BYTES = 500;
  private static final int MESSAGE_IN_FILE_BYTES = 700;
  private static final int IMPORTED_MESSAGE_BYTES = 300;

  /** For everything other than the list, such as the batches of an upload. */
  private static final long RESERVED_BYTES = 32 << 20;

  /** Allows for long file names, keywords, and the records that a repeated import reads. */
  private static final int RECOMMENDED_BYTES_PER_MESSAGE = 2000;

  private static final CommandHeap OF_PROCESS = new CommandHeap(Runtime.getRuntime().maxMemory());

  private final long bytesForLists;

  /** Includes the room for the kept messages. */
  private final Map<Thread, Long> heldBytes = new HashMap<>();

  private final Map<Thread, Long> keptMessages = new HashMap<>();

  CommandHeap(long maxBytes) {
    this.bytesForLists = maxBytes - RESERVED_BYTES;
  }

  static CommandHeap ofProcess() {
    return OF_PROCESS;
  }

  /** Holds room for the files of a directory, or the messages of an mbox file, if they fit. */
  boolean tryHoldFiles(long count) {
    return tryHold(count * MESSAGE_IN_FILE_BYTES);
  }

  ImportLimits.ExceededException filesExceeded(String folder, long count) {
    return exceeded(folder, count, count * MESSAGE_IN_FILE_BYTES);
  }

  void requireRoom(String folder, long listed, long imported) {
    // A source that keeps its messages lists each folder from them.
    long counted = Math.min(listed, kept());
    double listBytes =
        (double) listed * LISTED_MESSAGE_BYTES + (double) imported * IMPORTED_MESSAGE_BYTES;
    long bytes = Math.max(0, (long) listBytes - counted * MESSAGE_IN_FILE_BYTES);
    if (!tryHold(bytes)) {
      throw exceeded(folder, Math.max(listed, imported) - counted, bytes);
    }
  }

  /**
   * Replaces all that this thread's import holds with room for messages that stay listed from one
   * folder to the next. The import must have held room for them while it read them.
   */
  synchronized void keep(long messages) {
    keptMessages.put(Thread.currentThread(), messages);
    releaseFolder();
  }

  /** Frees the room that this thread's import holds, except that for its kept messages. */
  synchronized void releaseFolder() {
    heldBytes.put(Thread.currentThread(), withKept(0));
  }

  /** Frees all room that this thread's import holds. */
  synchronized void release() {
    keptMessages.remove(Thread.currentThread());
    heldBytes.remove(Thread.currentThread());
  }

  private synchronized long kept() {
    return keptMessages.getOrDefault(Thread.currentThread(), 0L);
  }

  private long withKept(long folderBytes) {
    return LongMath.saturatedAdd(folderBytes, kept() * MESSAGE_IN_FILE_BYTES);
  }

  /** An import that is refused loses its room at once, so that the others are not refused too. */
  private synchronized boolean tryHold(long folderBytes) {
    long bytes = withKept(folderBytes);
    Long before = heldBytes.remove(Thread.currentThread());
    boolean fits = bytes <= bytesForLists - heldBytes.values().stream().mapToLong(b -> b).sum();
    if (fits) {
      heldBytes.put(Thread.currentThread(), before == null ? bytes : Math.max(before, bytes));
    }
    return fits;
  }

  private ImportLimits.ExceededException exceeded(
      String folder, long folderMessages, long folderBytes) {
    long messages = LongMath.saturatedAdd(folderMessages, kept());
    if (withKept(folderBytes) <= bytesForLists) {
      return new ImportLimits.ExceededException(
          "%s: a list of %d messages does not fit the command's heap beside those of the other accounts; import this account alone, or lower --parallel"
              .formatted(folder, messages));
    }
    long bytes =
        LongMath.saturatedAdd(
            LongMath.saturatedMultiply(messages, RECOMMENDED_BYTES_PER_MESSAGE), RESERVED_BYTES);
    return new ImportLimits.ExceededException(
        "%s: a list of %d messages does not fit the command's heap; import this account with STAFFETTA_HEAP=%dg"
            .formatted(folder, messages, LongMath.divide(bytes, 1 << 30, RoundingMode.UP)));
  }
}
