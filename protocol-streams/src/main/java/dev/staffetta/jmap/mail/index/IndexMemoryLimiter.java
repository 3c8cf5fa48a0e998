package dev.staffetta.jmap.mail.index;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.cache.RemovalNotification;
import com.google.common.primitives.Ints;

/**
 * Limits the total memory of the email indexes on a node. Over the limit, the least recently used
 * indexes drop their data and rebuild it on the next request. Thread-safe.
 */
public final class IndexMemoryLimiter {
  /** Of an account with no mail: tables of mailboxes, and the index itself. */
  private static final int BYTES_PER_INDEX = 10_000;

  /** Its row, its line in the mailbox's table, and by what others find its thread. */
  private static final int BYTES_PER_EMAIL = 250;

  private final long mostBytes;
  private final Cache<AccountEmailIndex, Integer> inUse;

  /**
   * @param mostBytes of memory; an index that takes more than half of it counts as half, so that it
   *     is not made anew for each question
   */
  public IndexMemoryLimiter(long mostBytes) {
    this.mostBytes = mostBytes;
    this.inUse =
        CacheBuilder.newBuilder()
            .weakKeys()
            .concurrencyLevel(1)
            .maximumWeight(mostBytes)
            .weigher((AccountEmailIndex index, Integer bytes) -> bytes)
            .removalListener(IndexMemoryLimiter::left)
            .build();
  }

  private static void left(RemovalNotification<AccountEmailIndex, Integer> removal) {
    if (removal.wasEvicted() && removal.getKey() != null) {
      removal.getKey().evict();
    }
  }

  /** An index was asked, and knows so many mails now. */
  void recordUse(AccountEmailIndex index, int mails) {
    long bytes = BYTES_PER_INDEX + (long) mails * BYTES_PER_EMAIL;
    inUse.put(index, Ints.saturatedCast(Math.min(bytes, mostBytes / 2)));
  }
}
