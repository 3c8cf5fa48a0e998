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
  private final int maxBytesPerIndex;
  private final Cache<AccountEmailIndex, Integer> bytesByIndex;

  /**
   * Creates a limiter.
   *
   * @param maxBytes the memory limit; a single index counts as at most half of it, so that it is
   *     not rebuilt for every request
   */
  public IndexMemoryLimiter(long maxBytes) {
    this.maxBytesPerIndex = Ints.saturatedCast(maxBytes / 2);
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

  /** Records that an index was used, and returns whether its whole size is counted. */
  boolean recordUse(AccountEmailIndex index, long sizeInBytes) {
    bytesByIndex.put(index, (int) Math.min(sizeInBytes, maxBytesPerIndex));
    return sizeInBytes <= maxBytesPerIndex;
  }

  /** Stops counting an index. */
  void release(AccountEmailIndex index) {
    bytesByIndex.invalidate(index);
  }
}
