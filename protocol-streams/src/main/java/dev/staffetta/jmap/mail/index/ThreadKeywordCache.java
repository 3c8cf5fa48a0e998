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
  private final AccountEmailSnapshot mails;
  private final Map<String, ThreadIdSet> known = new HashMap<>();

  /** Numbers of threads, ascending. */
  private static final class ThreadIdSet {
    private final long[] having;
    private final long[] lacking;

    ThreadIdSet(ImmutableLongArray having, ImmutableLongArray lacking) {
      this.having = having.toArray();
      this.lacking = lacking.toArray();
      Arrays.sort(this.having);
      Arrays.sort(this.lacking);
    }
  }

  ThreadKeywordCache(AccountEmailSnapshot mails) {
    this.mails = mails;
  }

  /** Whether some mail of a thread has a keyword, or, if it is not to be there, lacks it. */
  boolean isInSome(long thread, String keyword, boolean isThere) {
    ThreadIdSet threads = known.computeIfAbsent(keyword, this::count);
    return Arrays.binarySearch(isThere ? threads.having : threads.lacking, thread) >= 0;
  }

  private ThreadIdSet count(String keyword) {
    ImmutableLongArray.Builder having = ImmutableLongArray.builder();
    ImmutableLongArray.Builder lacking = ImmutableLongArray.builder();
    mails.forEachVisible(
        mail -> (mail.hasKeyword(keyword) ? having : lacking).add(mail.row().thread()));
    return new ThreadIdSet(having.build(), lacking.build());
  }
}
