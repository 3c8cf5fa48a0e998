package dev.staffetta.jmap.mail.index;

import dev.staffetta.jmap.mail.index.EmailMetadataStore.Versions;
import dev.staffetta.jmap.mail.index.EmailStateToken.AccountPosition;
import dev.staffetta.jmap.mail.index.EmailStateToken.MailboxPosition;
import dev.staffetta.model.ContentId;
import dev.staffetta.model.FolderTree;
import dev.staffetta.model.MailboxId;
import dev.staffetta.model.MailboxView;
import dev.staffetta.model.Message;
import dev.staffetta.model.MessageSegment;
import dev.staffetta.model.SystemFlags;
import dev.staffetta.ports.EmailIndex.MessageLocation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * A snapshot of all emails of an account. Immutable; message tables are shared with the mailboxes.
 */
final class AccountEmailSnapshot {
  /** The snapshot before the first scan. */
  static final AccountEmailSnapshot EMPTY =
      new AccountEmailSnapshot(
          new Versions(-1, Map.of()),
          new FolderTree(new TreeMap<>(), Collections.emptySortedSet()),
          new TreeMap<>(),
          EmailRowTable.NONE);

  private static final int BASE_BYTES = 5000;
  private static final int BYTES_PER_FOLDER = 800;

  /** Covers an email's row with the results that refer to it, or a message with its location. */
  private static final int BYTES_PER_ENTRY = 100;

  private final Versions versions;
  private final FolderTree tree;
  private final SortedMap<Long, MailboxEntry> mailboxes;
  private final EmailRowTable rows;
  private final AccountPosition position;

  /** A mailbox's view, its position, and the estimated memory of its messages. */
  record MailboxEntry(MailboxView view, MailboxPosition standing, long sizeInBytes) {
    static MailboxEntry of(MailboxView view) {
      return new MailboxEntry(
          view,
          new MailboxPosition(
              view.highestModseq(),
              view.uidNext(),
              view.messages().size() - view.messages().countDeleted()),
          (long) view.messages().size() * BYTES_PER_ENTRY + view.messages().keywordBytes());
    }
  }

  /**
   * Creates a snapshot.
   *
   * @param mailboxes by mailbox number
   */
  AccountEmailSnapshot(
      Versions versions,
      FolderTree tree,
      SortedMap<Long, MailboxEntry> mailboxes,
      EmailRowTable rows) {
    this(versions, tree, mailboxes, rows, incarnation(mailboxes));
  }

  private AccountEmailSnapshot(
      Versions versions,
      FolderTree tree,
      SortedMap<Long, MailboxEntry> mailboxes,
      EmailRowTable rows,
      long incarnation) {
    this.versions = versions;
    this.tree = tree;
    this.mailboxes = mailboxes;
    this.rows = rows;
    SortedMap<Long, MailboxPosition> positions = new TreeMap<>();
    mailboxes.forEach(
        (number, entry) -> {
          if (entry.view().uidNext() > 1) {
            positions.put(number, entry.standing());
          }
        });
    this.position = new AccountPosition(incarnation, positions);
  }

  private static long incarnation(Map<Long, MailboxEntry> mailboxes) {
    MailboxEntry inbox = mailboxes.get(MailboxId.INBOX);
    return inbox == null ? 0 : inbox.view().incarnation();
  }

  /**
   * The snapshot restricted to the messages of the readable mailboxes.
   *
   * @param previous the last result for the same mailboxes, which is reused if they are unchanged
   */
  AccountEmailSnapshot restrictedTo(Set<Long> readable, AccountEmailSnapshot previous) {
    SortedMap<Long, MailboxEntry> kept = new TreeMap<>(mailboxes);
    kept.keySet().retainAll(readable);
    AccountEmailSnapshot withOldRows =
        new AccountEmailSnapshot(versions, tree, kept, previous.rows, position.incarnation());
    if (withOldRows.position.equals(previous.position)) {
      return tree.equals(previous.tree) ? previous : withOldRows;
    }
    return new AccountEmailSnapshot(
        versions, tree, kept, rows.restrictedTo(readable), position.incarnation());
  }

  Versions versions() {
    return versions;
  }

  FolderTree tree() {
    return tree;
  }

  SortedMap<Long, MailboxEntry> mailboxes() {
    return mailboxes;
  }

  EmailRowTable rows() {
    return rows;
  }

  AccountPosition moment() {
    return position;
  }

  /** The estimated memory, including the message tables, which outlive their mailboxes here. */
  long sizeInBytes() {
    return BASE_BYTES
        + (long) tree.folders().size() * BYTES_PER_FOLDER
        + (long) rows.size() * BYTES_PER_ENTRY
        + mailboxes.values().stream().mapToLong(MailboxEntry::sizeInBytes).sum();
  }

  /** The state string for clients. */
  String state() {
    return EmailStateToken.of(position).text();
  }

  /** The message with this UID, if it exists and lacks \Deleted. */
  private Optional<Message> visible(long mailbox, long uid) {
    MailboxEntry entry = mailboxes.get(mailbox);
    return entry == null
        ? Optional.empty()
        : entry
            .view()
            .messages()
            .find(uid)
            .filter(message -> (message.flags() & SystemFlags.DELETED) == 0);
  }

  boolean isVisible(long mailbox, long uid) {
    return visible(mailbox, uid).isPresent();
  }

  /** The visible copies of an email; empty if there are none. */
  Optional<VisibleEmail> visible(EmailRow row) {
    if (row.size() == 1) {
      return visible(row.mailbox(0), row.uid(0)).map(message -> VisibleEmail.of(row, message));
    }
    List<Message> copies = new ArrayList<>(row.size());
    List<MessageLocation> locations = new ArrayList<>(row.size());
    for (int i = 0; i < row.size(); i++) {
      Optional<Message> copy = visible(row.mailbox(i), row.uid(i));
      if (copy.isPresent()) {
        copies.add(copy.get());
        locations.add(new MessageLocation(row.mailbox(i), row.uid(i)));
      }
    }
    return copies.isEmpty()
        ? Optional.empty()
        : Optional.of(VisibleEmail.of(row, copies, locations));
  }

  Optional<VisibleEmail> visible(ContentId id) {
    return rows.find(id).flatMap(this::visible);
  }

  /** Visits all visible emails, oldest ids first. */
  void forEachVisible(Consumer<VisibleEmail> action) {
    rows.forEach(row -> visible(row).ifPresent(action));
  }

  /** Visits the visible emails of some threads. */
  void forEachVisibleInThreads(Set<Long> threads, Consumer<VisibleEmail> action) {
    rows.forEachInThreads(threads, row -> visible(row).ifPresent(action));
  }

  /** The number of messages below {@code uidNext} without \Deleted. */
  static long countVisibleBelow(MailboxView view, long uidNext) {
    long visibleCount = 0;
    for (MessageSegment segment : view.messages().segments()) {
      for (int i = 0; i < segment.size() && segment.uid(i) < uidNext; i++) {
        if ((segment.flags(i) & SystemFlags.DELETED) == 0) {
          visibleCount++;
        }
      }
    }
    return visibleCount;
  }
}
