package dev.staffetta.jmap.mail.index;

import dev.staffetta.jmap.mail.index.AccountMails.Known;
import dev.staffetta.ports.ContentId;
import dev.staffetta.ports.Mails.Place;
import dev.staffetta.ports.MessageSegment;
import dev.staffetta.ports.MessageTable;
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
record PlaceChanges(SortedMap<Long, Known> before, SortedMap<Long, Known> after) {
  /** Messages that are put into rows in one go. */
  static final int AT_ONCE = 10_000;

  /** A mail at a place. */
  record PlacedMail(ContentId mail, Place place) {}

  Stream<PlacedMail> come() {
    return after.keySet().stream()
        .flatMap(mailbox -> onlyIn(mailbox, table(after, mailbox), table(before, mailbox)));
  }

  Stream<PlacedMail> gone() {
    return before.keySet().stream()
        .flatMap(mailbox -> onlyIn(mailbox, table(before, mailbox), table(after, mailbox)));
  }

  private static MessageTable table(SortedMap<Long, Known> mailboxes, long mailbox) {
    Known known = mailboxes.get(mailbox);
    return known == null ? MessageTable.EMPTY : known.view().messages();
  }

  private static Stream<PlacedMail> onlyIn(long mailbox, MessageTable table, MessageTable other) {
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
                            new PlacedMail(
                                segment.get(i).content(), new Place(mailbox, segment.uid(i)))));
  }

  /**
   * Rows without some places.
   *
   * @param lost is given those mails that have no place left
   */
  static MailRows without(MailRows rows, Collection<PlacedMail> gone, Set<ContentId> lost) {
    SortedMap<ContentId, List<Place>> left = new TreeMap<>();
    for (PlacedMail placed : gone) {
      rows.find(placed.mail())
          .ifPresent(
              row ->
                  left.computeIfAbsent(placed.mail(), mail -> new ArrayList<>(row.places()))
                      .remove(placed.place()));
    }
    SortedMap<ContentId, Optional<MailRow>> changes = new TreeMap<>();
    left.forEach(
        (mail, places) -> {
          if (places.isEmpty()) {
            lost.add(mail);
            changes.put(mail, Optional.empty());
          } else {
            long thread = rows.find(mail).orElseThrow().thread();
            changes.put(mail, Optional.of(MailRow.of(mail, thread, places)));
          }
        });
    return rows.with(changes);
  }
}
