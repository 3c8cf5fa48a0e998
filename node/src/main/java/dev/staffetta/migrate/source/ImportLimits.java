package dev.staffetta.migrate.source;

import com.google.common.base.CharMatcher;
import dev.staffetta.memory.compact.Allowance;
import dev.staffetta.migrate.MessageAssembler;
import java.util.function.LongConsumer;

/**
 * What the import of one account may hold. A node imports from servers that tenants control, which
 * can list folders and messages without end. Heap use is estimated from what is received. Used by
 * one thread at a time.
 */
public final class ImportLimits {
  /** The heap that it takes to recognize a message in later folders. */
  public static final int FINGERPRINT_BYTES = 96;

  private static final CharMatcher VALUE_START = CharMatcher.anyOf(" ()\"");

  private final long maxHeapBytes;
  private final int maxResponseBytes;
  private final long maxMessageBytes;
  private final int maxFolders;
  private final LongConsumer reserve;
  private long reservedBytes;
  private long accountBytes;
  private long folderBytes;

  /** Ends the import; unchecked, so that no retry repeats the cause. */
  public static final class ExceededException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    ExceededException() {
      super(
          "the account has too many folders, or too many messages in one; split or exclude its largest folder, or ask the operator to import it");
    }
  }

  private ImportLimits(
      long maxHeapBytes,
      int maxResponseBytes,
      long maxMessageBytes,
      int maxFolders,
      LongConsumer reserve) {
    this.reserve = reserve;
    this.maxFolders = maxFolders;
    this.maxHeapBytes = maxHeapBytes;
    this.maxResponseBytes = maxResponseBytes;
    this.maxMessageBytes = maxMessageBytes;
  }

  /** For a process of its own. */
  public static ImportLimits ofCommand() {
    return new ImportLimits(
        Long.MAX_VALUE,
        2 << 20,
        MessageAssembler.MAX_MESSAGE_BYTES,
        Integer.MAX_VALUE,
        bytes -> {});
  }

  /** What the import holds is taken from an allowance, which may throw a refusal. */
  public static ImportLimits ofNode(long maxHeapBytes, int maxFolders, Allowance memory) {
    return new ImportLimits(maxHeapBytes, 64 << 10, 150 << 20, maxFolders, memory::take);
  }

  public long maxMessageBytes() {
    return maxMessageBytes;
  }

  /** Counts heap that is in use until the import ends. */
  public void hold(long bytes) {
    accountBytes += bytes;
    check();
  }

  /** Counts heap that is in use until the next folder begins. */
  public void holdForFolder(long bytes) {
    folderBytes += bytes;
    check();
  }

  public void beginFolder() {
    folderBytes = 0;
  }

  /** Without the message in it. */
  int maxResponseBytes() {
    return maxResponseBytes;
  }

  /** Any second character of a name may begin a level, which is an object of its own. */
  void holdResponse(String response) {
    hold(512 + 40L * response.length());
  }

  void holdListedMessage(String response) {
    holdForFolder(Math.max(900, response.length() + 48L * VALUE_START.countIn(response)));
  }

  void checkFolderCount(int folders) {
    if (folders > maxFolders) {
      throw new ExceededException();
    }
  }

  private void check() {
    long bytes = accountBytes + folderBytes;
    if (bytes > maxHeapBytes) {
      throw new ExceededException();
    }
    if (bytes > reservedBytes) {
      reserve.accept(bytes - reservedBytes);
      reservedBytes = bytes;
    }
  }
}
