package dev.staffetta.jmap.mail.index;

import dev.staffetta.jmap.mail.index.AccountEmailSnapshot.MailboxEntry;
import dev.staffetta.model.ContentId;
import dev.staffetta.model.MessageSegment;
import dev.staffetta.model.MessageTable;
import dev.staffetta.ports.EmailIndex.MessageLocation;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The messages that were added to and removed from mailboxes between two scans. Tables share
 * unchanged segments, so the cost depends on the amount of change.
 */
record EmailLocationDiff(
    SortedMap<Long, MailboxEntry> before, SortedMap<Long, MailboxEntry> after) {
  /** The number of messages added to the row table in one batch. */
  static final int BATCH_SIZE = 10_000;

  /** An email at one of its locations. */
  record LocatedEmail(ContentId mail, MessageLocation place) {}

  Stream<LocatedEmail> added() {
    return after.keySet().stream()
        .flatMap(mailbox -> onlyIn(mailbox, table(after, mailbox), table(before, mailbox)));
  }

  Stream<LocatedEmail> removed() {
    return before.keySet().stream()
        .flatMap(mailbox -> onlyIn(mailbox, table(before, mailbox), table(after, mailbox)));
  }

  private static MessageTable table(SortedMap<Long, MailboxEntry> mailboxes, long mailbox) {
    MailboxEntry entry = mailboxes.get(mailbox);
    return entry == null ? MessageTable.EMPTY : entry.view().messages();
  }

  private static Stream<LocatedEmail> onlyIn(long mailbox, MessageTable table, MessageTable other) {
    if (table == other) {
      return Stream.empty();
    }
    Set<MessageSegment> shared = Collections.newSetFromMap(new IdentityHashMap<>());
    shared.addAll(other.segments());
    return table.segments().stream()
        .filter(segment -> !shared.contains(segment))
        .flatMap(
            segment ->
                IntStream.range(0, segment.size())
                    .filter(i -> other.sequenceNumber(segment.uid(i)) == 0)
                    .mapToObj(
                        i ->
                            new LocatedEmail(
                                segment.get(i).content(),
                                new MessageLocation(mailbox, segment.uid(i)))));
  }

  /**
   * Returns the rows with some locations removed.
   *
   * @param orphaned receives the emails that have no location left
   */
  static EmailRowTable without(
      EmailRowTable rows, Collection<LocatedEmail> removed, Set<ContentId> orphaned) {
    SortedMap<ContentId, List<MessageLocation>> remaining = new TreeMap<>();
    for (LocatedEmail located : removed) {
      rows.find(located.mail())
          .ifPresent(
              row ->
                  remaining
                      .computeIfAbsent(located.mail(), mail -> new ArrayList<>(row.locations()))
                      .remove(located.place()));
    }
    SortedMap<ContentId, Optional<EmailRow>> changes = new TreeMap<>();
    remaining.forEach(
        (mail, locations) -> {
          if (locations.isEmpty()) {
            orphaned.add(mail);
            changes.put(mail, Optional.empty());
          } else {
            long thread = rows.find(mail).orElseThrow().thread();
            changes.put(mail, Optional.of(EmailRow.of(mail, thread, locations)));
          }
        });
    return rows.with(changes);
  }
}
