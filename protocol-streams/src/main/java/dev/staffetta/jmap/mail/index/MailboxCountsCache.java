package dev.staffetta.jmap.mail.index;

import dev.staffetta.jmap.mail.index.EmailLocationDiff.LocatedEmail;
import dev.staffetta.model.ContentId;
import dev.staffetta.ports.EmailIndex.Counts;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Keeps the mailbox counts of the snapshot that was counted last. Every count is a sum over
 * threads, so for another snapshot only the threads that differ are counted again. Thread-safe.
 */
final class MailboxCountsCache {
  /** Bounds the work of finding the changed threads; beyond it, all are counted. */
  private static final int MAX_CHANGED_MESSAGES = 5_000;

  private static final int MAX_UNCOUNTED_SNAPSHOTS = 8;

  private record Counted(AccountEmailSnapshot snapshot, Map<Long, Counts> counts) {}

  private final AtomicInteger uncountedSnapshots = new AtomicInteger();

  /** Guarded by this. */
  private Counted last = new Counted(AccountEmailSnapshot.EMPTY, Map.of());

  /**
   * The cache for a new snapshot. An unused one is replaced, which frees its old snapshot. Never
   * blocks.
   */
  MailboxCountsCache next() {
    return uncountedSnapshots.incrementAndGet() > MAX_UNCOUNTED_SNAPSHOTS
        ? new MailboxCountsCache()
        : this;
  }

  /** This cache, or an empty one if it holds an outdated snapshot. Never blocks. */
  MailboxCountsCache withoutOldSnapshot() {
    return uncountedSnapshots.get() == 0 ? this : new MailboxCountsCache();
  }

  /** The counts by mailbox number; a mailbox without visible emails is absent. */
  synchronized Map<Long, Counts> countsOf(AccountEmailSnapshot now) {
    uncountedSnapshots.set(0);
    Counted before = last;
    if (before.snapshot() == now) {
      return before.counts();
    }
    Map<Long, Counts> counts =
        changedThreads(before.snapshot(), now)
            .map(threads -> recount(before, now, threads))
            .orElseGet(() -> new MailboxCountsCalculator(now).countAll());
    last = new Counted(now, counts);
    return counts;
  }

  /** The threads that may count differently; empty if all must be counted. */
  private static Optional<Set<Long>> changedThreads(
      AccountEmailSnapshot before, AccountEmailSnapshot now) {
    if (before.rows().size() == 0
        || before.moment().incarnation() != now.moment().incarnation()
        || MailboxCountsCalculator.trashMailbox(before.tree())
            != MailboxCountsCalculator.trashMailbox(now.tree())) {
      return Optional.empty();
    }
    List<ContentId> changed =
        new EmailLocationDiff(before.mailboxes(), now.mailboxes())
            .changed()
            .limit(MAX_CHANGED_MESSAGES + 1)
            .map(LocatedEmail::mail)
            .toList();
    if (changed.size() > MAX_CHANGED_MESSAGES) {
      return Optional.empty();
    }
    Set<Long> threads = new HashSet<>();
    for (ContentId mail : changed) {
      before.rows().find(mail).ifPresent(row -> threads.add(row.thread()));
      now.rows().find(mail).ifPresent(row -> threads.add(row.thread()));
    }
    return Optional.of(threads);
  }

  private static Map<Long, Counts> recount(
      Counted before, AccountEmailSnapshot now, Set<Long> threads) {
    Map<Long, Counts> counts = new HashMap<>(before.counts());
    add(counts, -1, new MailboxCountsCalculator(before.snapshot()).countThreads(threads));
    add(counts, 1, new MailboxCountsCalculator(now).countThreads(threads));
    counts.values().removeIf(Counts.NONE::equals);
    return counts;
  }

  private static void add(Map<Long, Counts> totals, int sign, Map<Long, Counts> parts) {
    parts.forEach(
        (mailbox, part) -> {
          Counts total = totals.getOrDefault(mailbox, Counts.NONE);
          totals.put(
              mailbox,
              new Counts(
                  total.mails() + sign * part.mails(),
                  total.unreadMails() + sign * part.unreadMails(),
                  total.threads() + sign * part.threads(),
                  total.unreadThreads() + sign * part.unreadThreads()));
        });
  }
}
