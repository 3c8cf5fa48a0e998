package dev.staffetta.jmap.mail.index;

import com.google.common.primitives.ImmutableLongArray;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/**
 * Records which threads have a keyword on some of their emails and which lack it on some. Computed
 * once for each requested keyword. Used by one thread, for one query.
 */
final class ThreadKeywords {
  private final AccountMails mails;
  private final Map<String, Threads> known = new HashMap<>();

  /** Numbers of threads, ascending. */
  private static final class Threads {
    private final long[] having;
    private final long[] lacking;

    Threads(ImmutableLongArray having, ImmutableLongArray lacking) {
      this.having = having.toArray();
      this.lacking = lacking.toArray();
      Arrays.sort(this.having);
      Arrays.sort(this.lacking);
    }
  }

  ThreadKeywords(AccountMails mails) {
    this.mails = mails;
  }

  /** Whether some mail of a thread has a keyword, or, if it is not to be there, lacks it. */
  boolean isInSome(long thread, String keyword, boolean isThere) {
    Threads threads = known.computeIfAbsent(keyword, this::count);
    return Arrays.binarySearch(isThere ? threads.having : threads.lacking, thread) >= 0;
  }

  private Threads count(String keyword) {
    ImmutableLongArray.Builder having = ImmutableLongArray.builder();
    ImmutableLongArray.Builder lacking = ImmutableLongArray.builder();
    mails.forEachSeen(
        mail -> (mail.hasKeyword(keyword) ? having : lacking).add(mail.row().thread()));
    return new Threads(having.build(), lacking.build());
  }
}
