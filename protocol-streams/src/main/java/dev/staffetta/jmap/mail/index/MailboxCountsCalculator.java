package dev.staffetta.jmap.mail.index;

import com.google.common.primitives.ImmutableLongArray;
import dev.staffetta.model.FolderTree;
import dev.staffetta.model.MailboxId;
import dev.staffetta.model.SpecialUse;
import dev.staffetta.ports.EmailIndex.Counts;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Counts the emails and threads of all mailboxes in one pass (RFC 8621 2). Used once. */
final class MailboxCountsCalculator {
  private final AccountEmailSnapshot mails;
  private final Map<Long, Tally> tallies = new HashMap<>();

  /** Threads with something unread that is not in the bin alone. */
  private final ImmutableLongArray.Builder unread = ImmutableLongArray.builder();

  /** Threads with something unread in the bin. */
  private final ImmutableLongArray.Builder unreadInBin = ImmutableLongArray.builder();

  /** Of one mailbox. */
  private static final class Tally {
    private int mails;
    private int unread;

    /** Of each mail its own. */
    private final ImmutableLongArray.Builder threads = ImmutableLongArray.builder();
  }

  MailboxCountsCalculator(AccountEmailSnapshot mails) {
    this.mails = mails;
  }

  /** By the mailboxes' numbers. */
  Map<Long, Counts> counts() {
    long bin = bin(mails.tree());
    mails.forEachVisible(mail -> count(mail, bin));
    long[] unreadThreads = distinct(unread);
    long[] unreadThreadsInBin = distinct(unreadInBin);
    Map<Long, Counts> counts = new HashMap<>();
    tallies.forEach(
        (mailbox, tally) -> {
          long[] threads = distinct(tally.threads);
          counts.put(
              mailbox,
              new Counts(
                  tally.mails,
                  tally.unread,
                  threads.length,
                  common(threads, mailbox == bin ? unreadThreadsInBin : unreadThreads)));
        });
    return counts;
  }

  private static long bin(FolderTree tree) {
    return tree.folders().values().stream()
        .filter(folder -> folder.use().equals(Optional.of(SpecialUse.TRASH)))
        .flatMap(folder -> folder.mailbox().stream())
        .mapToLong(MailboxId::number)
        .findFirst()
        .orElse(0);
  }

  private void count(VisibleEmail mail, long bin) {
    long thread = mail.row().thread();
    boolean isUnread = mail.isUnread();
    for (long mailbox : mail.mailboxes()) {
      Tally tally = tallies.computeIfAbsent(mailbox, unmet -> new Tally());
      tally.mails++;
      tally.threads.add(thread);
      if (isUnread) {
        tally.unread++;
        (mailbox == bin ? unreadInBin : unread).add(thread);
      }
    }
  }

  /** Each once, ascending. */
  private static long[] distinct(ImmutableLongArray.Builder values) {
    long[] all = values.build().toArray();
    Arrays.sort(all);
    int count = 0;
    for (long value : all) {
      if (count == 0 || value != all[count - 1]) {
        all[count++] = value;
      }
    }
    return Arrays.copyOf(all, count);
  }

  /** How many numbers are in both, each ascending. */
  private static int common(long[] one, long[] other) {
    int count = 0;
    int i = 0;
    int j = 0;
    while (i < one.length && j < other.length) {
      if (one[i] == other[j]) {
        count++;
        i++;
        j++;
      } else if (one[i] < other[j]) {
        i++;
      } else {
        j++;
      }
    }
    return count;
  }
}
