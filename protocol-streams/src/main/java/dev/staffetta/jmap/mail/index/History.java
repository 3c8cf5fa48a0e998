package dev.staffetta.jmap.mail.index;

import dev.staffetta.jmap.mail.index.MailsState.Moment;
import dev.staffetta.jmap.mail.index.MailsState.Standing;
import dev.staffetta.ports.ContentId;
import dev.staffetta.ports.Mails.Place;
import dev.staffetta.ports.Message;
import dev.staffetta.ports.MessageSegment;
import dev.staffetta.ports.Passage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;

/**
 * Reconstructs which emails of an account were visible at earlier moments, from their current state
 * and the visibility changes since the first of those moments.
 */
final class History {
  private final AccountMails now;
  private final Moment first;

  /** By mailbox and UID, in the order of time. */
  private final Map<Place, List<Passage>> passages = new HashMap<>();

  /** The same places, by mailbox. */
  private final Map<Long, Set<Place>> passedIn = new HashMap<>();

  /** Where mails were that are there no more, or are out of sight, with all others that passed. */
  private final Map<ContentId, Set<Place>> passedPlaces = new HashMap<>();

  /**
   * @param passages of each mailbox since it stood as {@code first} says, in their order
   */
  History(AccountMails now, Moment first, Map<Long, List<Passage>> passages) {
    this.now = now;
    this.first = first;
    passages.forEach(
        (mailbox, all) ->
            all.forEach(
                passage -> {
                  Place place = new Place(mailbox, passage.uid());
                  this.passages.computeIfAbsent(place, unmet -> new ArrayList<>(1)).add(passage);
                  passedIn.computeIfAbsent(mailbox, unmet -> new HashSet<>()).add(place);
                  passedPlaces
                      .computeIfAbsent(passage.content(), unmet -> new HashSet<>())
                      .add(place);
                }));
  }

  /**
   * Whether all that was seen in a mailbox at the first moment is accounted for. It is not when
   * what passed is forgotten, or a mailbox that was deleted still lets its messages go.
   */
  boolean isWhole(long mailbox) {
    Standing then = first.of(mailbox);
    long seen =
        now.mailboxes().containsKey(mailbox)
            ? AccountMails.seenBelow(now.mailboxes().get(mailbox).view(), then.uidNext())
            : 0;
    for (Place place : passedIn.getOrDefault(mailbox, Set.of())) {
      if (place.uid() < then.uidNext()) {
        seen += (wasSeen(place, first) ? 1 : 0) - (now.isSeen(mailbox, place.uid()) ? 1 : 0);
      }
    }
    return seen == then.seen();
  }

  /** Whether a message could be seen at a moment, which is not before the first. */
  private boolean wasSeen(Place place, Moment moment) {
    Standing then = moment.of(place.mailbox());
    if (place.uid() >= then.uidNext()) {
      return false;
    }
    for (Passage passage : passages.getOrDefault(place, List.of())) {
      if (passage.modseq() > then.modseq()) {
        // What happened to it next tells how it was.
        return passage.isGone();
      }
    }
    return now.isSeen(place.mailbox(), place.uid());
  }

  /** Whether a mail could be seen anywhere at a moment. */
  boolean wasSeen(ContentId mail, Moment moment) {
    return places(mail).stream().anyMatch(place -> wasSeen(place, moment));
  }

  private Set<Place> places(ContentId mail) {
    Set<Place> places = new HashSet<>(passedPlaces.getOrDefault(mail, Set.of()));
    now.rows().find(mail).ifPresent(row -> places.addAll(row.places()));
    return places;
  }

  /** All mails that something happened to since the first moment. */
  NavigableSet<ContentId> touched() {
    NavigableSet<ContentId> touched = new TreeSet<>(passedPlaces.keySet());
    now.mailboxes()
        .forEach(
            (number, known) -> {
              Standing then = first.of(number);
              if (known.standing().modseq() > then.modseq()) {
                for (MessageSegment segment : known.view().messages().segments()) {
                  for (int i = 0; i < segment.size(); i++) {
                    if (segment.modseq(i) > then.modseq()) {
                      touched.add(segment.get(i).content());
                    }
                  }
                }
              }
            });
    return touched;
  }

  /** Whether a mail that could be seen before and after was changed between two moments. */
  boolean wasChanged(ContentId mail, Moment from, Moment until) {
    for (Place place : places(mail)) {
      Standing before = from.of(place.mailbox());
      Standing after = until.of(place.mailbox());
      if (wasSeen(place, from) != wasSeen(place, until)) {
        return true;
      }
      long modseq =
          now.mailboxes().containsKey(place.mailbox())
              ? now.mailboxes()
                  .get(place.mailbox())
                  .view()
                  .messages()
                  .find(place.uid())
                  .map(Message::modseq)
                  .orElse(0L)
              : 0;
      if (modseq > before.modseq() && modseq <= after.modseq() && wasSeen(place, until)) {
        return true;
      }
    }
    return false;
  }
}
