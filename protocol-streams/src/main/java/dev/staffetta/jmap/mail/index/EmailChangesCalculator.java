package dev.staffetta.jmap.mail.index;

import dev.staffetta.jmap.mail.index.EmailStateToken.AccountPosition;
import dev.staffetta.jmap.mail.index.EmailStateToken.Paging;
import dev.staffetta.model.ContentId;
import dev.staffetta.ports.EmailIndex.EmailChangeList;
import dev.staffetta.ports.EmailIndex.ThreadChanges;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Computes the changes to emails and threads since a state that a client holds. If there are many,
 * the newest are reported first and the returned state records how far the client has got; changes
 * made in the meantime follow after all of those.
 */
final class EmailChangesCalculator {
  private final AccountEmailSnapshot now;
  private final EmailVisibilityHistory history;
  private final AccountPosition from;
  private final AccountPosition until;
  private final Optional<Paging> paging;

  /** What became of one. */
  private enum ChangeKind {
    CREATED,
    UPDATED,
    DESTROYED,
    NONE
  }

  EmailChangesCalculator(
      AccountEmailSnapshot now, EmailVisibilityHistory history, EmailStateToken since) {
    this.now = now;
    this.history = history;
    this.from = since.since();
    this.until = since.paging().map(Paging::until).orElse(now.moment());
    this.paging = since.paging();
  }

  AccountEmailSnapshot now() {
    return now;
  }

  /** All mails that something happened to. */
  Set<ContentId> touched() {
    return history.touched();
  }

  private static ChangeKind fate(boolean wasThere, boolean isThere, boolean isChanged) {
    if (wasThere != isThere) {
      return isThere ? ChangeKind.CREATED : ChangeKind.DESTROYED;
    }
    return isThere && isChanged ? ChangeKind.UPDATED : ChangeKind.NONE;
  }

  private ChangeKind fate(ContentId mail) {
    return fate(
        history.wasVisible(mail, from),
        history.wasVisible(mail, until),
        history.wasChanged(mail, from, until));
  }

  /** Of mails. */
  EmailChangeList emailChanges(int most) {
    NavigableSet<ContentId> left = history.touched().descendingSet();
    if (paging.isPresent()) {
      left = left.tailSet(paging.get().last(), false);
    }
    ChangesPage<ContentId> told = new ChangesPage<>(most);
    for (ContentId mail : left) {
      if (!told.add(mail, fate(mail))) {
        break;
      }
    }
    return new EmailChangeList(
        state(told.continuationPoint().map(last -> last)),
        hasMore(told.continuationPoint().isPresent()),
        told.created,
        told.updated,
        told.destroyed);
  }

  /**
   * Of threads: they change when mails come or go.
   *
   * @param gone the threads of mails that are no more
   */
  ThreadChanges threadChanges(Map<ContentId, Long> gone, int most) {
    Map<Long, Set<ContentId>> changed = new TreeMap<>();
    for (ContentId mail : history.touched()) {
      ChangeKind fate = fate(mail);
      if (fate == ChangeKind.CREATED || fate == ChangeKind.DESTROYED) {
        threadOf(mail, gone)
            .ifPresent(
                thread -> changed.computeIfAbsent(thread, unmet -> new HashSet<>()).add(mail));
      }
    }
    Map<Long, Set<ContentId>> members = members(changed.keySet());
    ChangesPage<Long> told = new ChangesPage<>(most);
    for (Map.Entry<Long, Set<ContentId>> entry : changed.entrySet()) {
      long thread = entry.getKey();
      if (paging.isPresent() && Long.compare(thread, paging.get().last().high()) <= 0) {
        continue;
      }
      Set<ContentId> all = new HashSet<>(entry.getValue());
      all.addAll(members.getOrDefault(thread, Set.of()));
      boolean wasThere = all.stream().anyMatch(mail -> history.wasVisible(mail, from));
      boolean isThere = all.stream().anyMatch(mail -> history.wasVisible(mail, until));
      if (!told.add(thread, fate(wasThere, isThere, true))) {
        break;
      }
    }
    return new ThreadChanges(
        state(told.continuationPoint().map(last -> new ContentId(last, 0))),
        hasMore(told.continuationPoint().isPresent()),
        told.created,
        told.updated,
        told.destroyed);
  }

  /** Mails that went since the client was told, and so may be in no row any more. */
  List<ContentId> withoutRow() {
    return history.touched().stream().filter(mail -> now.rows().find(mail).isEmpty()).toList();
  }

  private Optional<Long> threadOf(ContentId mail, Map<ContentId, Long> gone) {
    return now.rows()
        .find(mail)
        .map(EmailRow::thread)
        .or(() -> Optional.ofNullable(gone.get(mail)));
  }

  private Map<Long, Set<ContentId>> members(Collection<Long> threads) {
    Map<Long, Set<ContentId>> members = new HashMap<>();
    now.rows()
        .forEach(
            row -> {
              if (threads.contains(row.thread())) {
                members.computeIfAbsent(row.thread(), unmet -> new HashSet<>()).add(row.id());
              }
            });
    return members;
  }

  /** Where the client stands now. */
  private String state(Optional<ContentId> cut) {
    return cut.map(last -> new EmailStateToken(from, Optional.of(new Paging(until, last))))
        .orElseGet(() -> EmailStateToken.of(until))
        .text();
  }

  private boolean hasMore(boolean isCut) {
    return isCut || !until.equals(now.moment());
  }

  /** What fits one answer. */
  private static final class ChangesPage<T> {
    private final int most;
    private final List<T> created = new ArrayList<>();
    private final List<T> updated = new ArrayList<>();
    private final List<T> destroyed = new ArrayList<>();
    private Optional<T> last = Optional.empty();
    private boolean isCut;

    ChangesPage(int most) {
      this.most = most;
    }

    /** Whether there was room. */
    boolean add(T one, ChangeKind fate) {
      if (fate == ChangeKind.NONE) {
        return true;
      }
      if (created.size() + updated.size() + destroyed.size() == most) {
        isCut = true;
        return false;
      }
      switch (fate) {
        case CREATED -> created.add(one);
        case UPDATED -> updated.add(one);
        case DESTROYED -> destroyed.add(one);
        case NONE -> throw new IllegalStateException("no change recorded for " + one);
      }
      last = Optional.of(one);
      return true;
    }

    /** The last that was told, if there are more. */
    Optional<T> continuationPoint() {
      return isCut ? last : Optional.empty();
    }
  }
}
