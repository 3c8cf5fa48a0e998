package dev.staffetta.jmap.mail.index;

import com.google.common.base.Suppliers;
import dev.staffetta.jmap.mail.index.MailMemory.Versions;
import dev.staffetta.jmap.mail.index.MailsState.Moment;
import dev.staffetta.jmap.mail.index.MailsState.Standing;
import dev.staffetta.ports.ContentId;
import dev.staffetta.ports.Flags;
import dev.staffetta.ports.FolderTree;
import dev.staffetta.ports.MailboxId;
import dev.staffetta.ports.MailboxView;
import dev.staffetta.ports.Mails.Counts;
import dev.staffetta.ports.Mails.Place;
import dev.staffetta.ports.Message;
import dev.staffetta.ports.MessageSegment;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A snapshot of all emails of an account. Immutable; message tables are shared with the mailboxes.
 */
final class AccountMails {
  /** Before anything was looked at. */
  static final AccountMails NOTHING =
      new AccountMails(
          new Versions(-1, Map.of()),
          new FolderTree(new TreeMap<>(), Collections.emptySortedSet()),
          new TreeMap<>(),
          MailRows.NONE);

  private final Versions versions;
  private final FolderTree tree;
  private final SortedMap<Long, Known> mailboxes;
  private final MailRows rows;
  private final Moment moment;
  private final Supplier<Map<Long, Counts>> counts =
      Suppliers.memoize(() -> new FolderCounts(this).counts());

  /** A mailbox and how it stands. */
  record Known(MailboxView view, Standing standing) {
    static Known of(MailboxView view) {
      return new Known(
          view,
          new Standing(view.highestModseq(), view.uidNext(), seenBelow(view, view.uidNext())));
    }
  }

  /**
   * @param mailboxes by their numbers
   */
  AccountMails(
      Versions versions, FolderTree tree, SortedMap<Long, Known> mailboxes, MailRows rows) {
    this.versions = versions;
    this.tree = tree;
    this.mailboxes = mailboxes;
    this.rows = rows;
    SortedMap<Long, Standing> standings = new TreeMap<>();
    mailboxes.forEach(
        (number, known) -> {
          if (known.view().uidNext() > 1) {
            standings.put(number, known.standing());
          }
        });
    Known inbox = mailboxes.get(MailboxId.INBOX);
    this.moment = new Moment(inbox == null ? 0 : inbox.view().uidValidity(), standings);
  }

  Versions versions() {
    return versions;
  }

  FolderTree tree() {
    return tree;
  }

  SortedMap<Long, Known> mailboxes() {
    return mailboxes;
  }

  MailRows rows() {
    return rows;
  }

  Moment moment() {
    return moment;
  }

  /** As clients get it. */
  String state() {
    return MailsState.of(moment).text();
  }

  /** How much the mailboxes have, by their numbers. */
  Map<Long, Counts> counts() {
    return counts.get();
  }

  /** A message, if it is there and can be seen. */
  private Optional<Message> seen(long mailbox, long uid) {
    Known known = mailboxes.get(mailbox);
    return known == null
        ? Optional.empty()
        : known
            .view()
            .messages()
            .find(uid)
            .filter(message -> (message.flags() & Flags.DELETED) == 0);
  }

  boolean isSeen(long mailbox, long uid) {
    return seen(mailbox, uid).isPresent();
  }

  /** What is seen of a mail; empty: nothing. */
  Optional<SeenMail> seen(MailRow row) {
    if (row.size() == 1) {
      return seen(row.mailbox(0), row.uid(0)).map(message -> SeenMail.of(row, message));
    }
    List<Message> copies = new ArrayList<>(row.size());
    List<Place> places = new ArrayList<>(row.size());
    for (int i = 0; i < row.size(); i++) {
      Optional<Message> copy = seen(row.mailbox(i), row.uid(i));
      if (copy.isPresent()) {
        copies.add(copy.get());
        places.add(new Place(row.mailbox(i), row.uid(i)));
      }
    }
    return copies.isEmpty() ? Optional.empty() : Optional.of(SeenMail.of(row, copies, places));
  }

  Optional<SeenMail> seen(ContentId id) {
    return rows.find(id).flatMap(this::seen);
  }

  /** All mails that are seen, oldest ids first. */
  void forEachSeen(Consumer<SeenMail> action) {
    rows.forEach(row -> seen(row).ifPresent(action));
  }

  /** How many messages with lower UIDs are without \Deleted. */
  static long seenBelow(MailboxView view, long uidNext) {
    long seen = 0;
    for (MessageSegment segment : view.messages().segments()) {
      for (int i = 0; i < segment.size() && segment.uid(i) < uidNext; i++) {
        if ((segment.flags(i) & Flags.DELETED) == 0) {
          seen++;
        }
      }
    }
    return seen;
  }
}
