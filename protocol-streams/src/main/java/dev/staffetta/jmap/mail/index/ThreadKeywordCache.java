package dev.staffetta.jmap.mail.index;

import com.google.common.primitives.ImmutableLongArray;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/**
 * Records which threads have a keyword on some of their emails and which lack it on some. Computed
 * once for each requested keyword. Used by one thread, for one query.
 */
final class ThreadKeywordCache {
  private final AccountEmailSnapshot snapshot;
  private final Map<String, ThreadIdSet> threadsByKeyword = new HashMap<>();

  /**
   * The sorted ids of the threads in which some email has a keyword, and of those in which some
   * email lacks it.
   */
  private static final class ThreadIdSet {
    private final long[] withKeyword;
    private final long[] withoutKeyword;

    ThreadIdSet(ImmutableLongArray withKeyword, ImmutableLongArray withoutKeyword) {
      this.withKeyword = withKeyword.toArray();
      this.withoutKeyword = withoutKeyword.toArray();
      Arrays.sort(this.withKeyword);
      Arrays.sort(this.withoutKeyword);
    }
  }

  ThreadKeywordCache(AccountEmailSnapshot snapshot) {
    this.snapshot = snapshot;
  }

  /** Whether some email of a thread has the keyword or, if the flag is false, lacks it. */
  boolean isInSome(long thread, String keyword, boolean hasKeyword) {
    ThreadIdSet threads = threadsByKeyword.computeIfAbsent(keyword, this::collect);
    return Arrays.binarySearch(hasKeyword ? threads.withKeyword : threads.withoutKeyword, thread)
        >= 0;
  }

  private ThreadIdSet collect(String keyword) {
    ImmutableLongArray.Builder withKeyword = ImmutableLongArray.builder();
    ImmutableLongArray.Builder withoutKeyword = ImmutableLongArray.builder();
    snapshot.forEachVisible(
        mail -> (mail.hasKeyword(keyword) ? withKeyword : withoutKeyword).add(mail.row().thread()));
    return new ThreadIdSet(withKeyword.build(), withoutKeyword.build());
  }
}
