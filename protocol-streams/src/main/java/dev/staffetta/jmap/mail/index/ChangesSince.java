package dev.staffetta.jmap.mail.index;

import dev.staffetta.jmap.mail.index.MailsState.Moment;
import dev.staffetta.jmap.mail.index.MailsState.Paging;
import dev.staffetta.ports.ContentId;
import dev.staffetta.ports.Mails.MailChanges;
import dev.staffetta.ports.Mails.ThreadChanges;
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
final class ChangesSince {
  private final AccountMails now;
  private final History history;
  private final Moment from;
  private final Moment until;
  private final Optional<Paging> paging;

  /** What became of one. */
  private enum Fate {
    CREATED,
    UPDATED,
    DESTROYED,
    NONE
  }

  ChangesSince(AccountMails now, History history, MailsState since) {
    this.now = now;
    this.history = history;
    this.from = since.since();
    this.until = since.paging().map(Paging::until).orElse(now.moment());
    this.paging = since.paging();
  }

  AccountMails now() {
    return now;
  }

  /** All mails that something happened to. */
  Set<ContentId> touched() {
    return history.touched();
  }

  private static Fate fate(boolean wasThere, boolean isThere, boolean isChanged) {
    if (wasThere != isThere) {
      return isThere ? Fate.CREATED : Fate.DESTROYED;
    }
    return isThere && isChanged ? Fate.UPDATED : Fate.NONE;
  }

  private Fate fate(ContentId mail) {
    return fate(
        history.wasSeen(mail, from),
        history.wasSeen(mail, until),
        history.wasChanged(mail, from, until));
  }

  /** Of mails. */
  MailChanges mails(int most) {
    NavigableSet<ContentId> left = history.touched().descendingSet();
    if (paging.isPresent()) {
      left = left.tailSet(paging.get().last(), false);
    }
    Told<ContentId> told = new Told<>(most);
    for (ContentId mail : left) {
      if (!told.add(mail, fate(mail))) {
        break;
      }
    }
    return new MailChanges(
        state(told.cut().map(last -> last)),
        hasMore(told.cut().isPresent()),
        told.created,
        told.updated,
        told.destroyed);
  }

  /**
   * Of threads: they change when mails come or go.
   *
   * @param gone the threads of mails that are no more
   */
  ThreadChanges threads(Map<ContentId, Long> gone, int most) {
    Map<Long, Set<ContentId>> changed = new TreeMap<>();
    for (ContentId mail : history.touched()) {
      Fate fate = fate(mail);
      if (fate == Fate.CREATED || fate == Fate.DESTROYED) {
        threadOf(mail, gone)
            .ifPresent(
                thread -> changed.computeIfAbsent(thread, unmet -> new HashSet<>()).add(mail));
      }
    }
    Map<Long, Set<ContentId>> members = members(changed.keySet());
    Told<Long> told = new Told<>(most);
    for (Map.Entry<Long, Set<ContentId>> entry : changed.entrySet()) {
      long thread = entry.getKey();
      if (paging.isPresent() && Long.compare(thread, paging.get().last().high()) <= 0) {
        continue;
      }
      Set<ContentId> all = new HashSet<>(entry.getValue());
      all.addAll(members.getOrDefault(thread, Set.of()));
      boolean wasThere = all.stream().anyMatch(mail -> history.wasSeen(mail, from));
      boolean isThere = all.stream().anyMatch(mail -> history.wasSeen(mail, until));
      if (!told.add(thread, fate(wasThere, isThere, true))) {
        break;
      }
    }
    return new ThreadChanges(
        state(told.cut().map(last -> new ContentId(last, 0))),
        hasMore(told.cut().isPresent()),
        told.created,
        told.updated,
        told.destroyed);
  }

  /** Mails that went since the client was told, and so may be in no row any more. */
  List<ContentId> withoutRow() {
    return history.touched().stream().filter(mail -> now.rows().find(mail).isEmpty()).toList();
  }

  private Optional<Long> threadOf(ContentId mail, Map<ContentId, Long> gone) {
    return now.rows().find(mail).map(MailRow::thread).or(() -> Optional.ofNullable(gone.get(mail)));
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
    return cut.map(last -> new MailsState(from, Optional.of(new Paging(until, last))))
        .orElseGet(() -> MailsState.of(until))
        .text();
  }

  private boolean hasMore(boolean isCut) {
    return isCut || !until.equals(now.moment());
  }

  /** What fits one answer. */
  private static final class Told<T> {
    private final int most;
    private final List<T> created = new ArrayList<>();
    private final List<T> updated = new ArrayList<>();
    private final List<T> destroyed = new ArrayList<>();
    private Optional<T> last = Optional.empty();
    private boolean isCut;

    Told(int most) {
      this.most = most;
    }

    /** Whether there was room. */
    boolean add(T one, Fate fate) {
      if (fate == Fate.NONE) {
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
        case NONE -> throw new IllegalStateException("nothing happened to " + one);
      }
      last = Optional.of(one);
      return true;
    }

    /** The last that was told, if there are more. */
    Optional<T> cut() {
      return isCut ? last : Optional.empty();
    }
  }
}
