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
  /** The memory of an index without emails: the mailbox tables and the index itself. */
  private static final int BYTES_PER_INDEX = 10_000;

  /** The memory per email: its row, its entry in the mailbox's table, and its thread links. */
  private static final int BYTES_PER_EMAIL = 250;

  private final long maxBytes;
  private final Cache<AccountEmailIndex, Integer> bytesByIndex;

  /**
   * Creates a limiter.
   *
   * @param maxBytes the memory limit; a single index counts as at most half of it, so that it is
   *     not rebuilt for every request
   */
  public IndexMemoryLimiter(long maxBytes) {
    this.maxBytes = maxBytes;
    this.bytesByIndex =
        CacheBuilder.newBuilder()
            .weakKeys()
            .concurrencyLevel(1)
            .maximumWeight(maxBytes)
            .weigher((AccountEmailIndex index, Integer bytes) -> bytes)
            .removalListener(IndexMemoryLimiter::onRemoval)
            .build();
  }

  private static void onRemoval(RemovalNotification<AccountEmailIndex, Integer> removal) {
    if (removal.wasEvicted() && removal.getKey() != null) {
      removal.getKey().evict();
    }
  }

  /** Records that an index was used and how many emails it now holds. */
  void recordUse(AccountEmailIndex index, int emailCount) {
    long bytes = BYTES_PER_INDEX + (long) emailCount * BYTES_PER_EMAIL;
    bytesByIndex.put(index, Ints.saturatedCast(Math.min(bytes, maxBytes / 2)));
  }
}
