package dev.staffetta.jmap.mail.index;

import dev.staffetta.jmap.mail.index.EmailStateToken.AccountPosition;
import dev.staffetta.jmap.mail.index.EmailStateToken.MailboxPosition;
import dev.staffetta.model.ContentId;
import dev.staffetta.model.Message;
import dev.staffetta.model.MessageSegment;
import dev.staffetta.model.VisibilityChange;
import dev.staffetta.ports.EmailIndex.MessageLocation;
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
final class EmailVisibilityHistory {
  private final AccountEmailSnapshot now;
  private final AccountPosition first;

  /** By mailbox and UID, in the order of time. */
  private final Map<MessageLocation, List<VisibilityChange>> passages = new HashMap<>();

  /** The same places, by mailbox. */
  private final Map<Long, Set<MessageLocation>> passedIn = new HashMap<>();

  /** Where mails were that are there no more, or are out of sight, with all others that passed. */
  private final Map<ContentId, Set<MessageLocation>> passedPlaces = new HashMap<>();

  /**
   * @param passages of each mailbox since it stood as {@code first} says, in their order
   */
  EmailVisibilityHistory(
      AccountEmailSnapshot now, AccountPosition first, Map<Long, List<VisibilityChange>> passages) {
    this.now = now;
    this.first = first;
    passages.forEach(
        (mailbox, all) ->
            all.forEach(
                passage -> {
                  MessageLocation place = new MessageLocation(mailbox, passage.uid());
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
  boolean isComplete(long mailbox) {
    MailboxPosition then = first.of(mailbox);
    long seen =
        now.mailboxes().containsKey(mailbox)
            ? AccountEmailSnapshot.countVisibleBelow(
                now.mailboxes().get(mailbox).view(), then.uidNext())
            : 0;
    for (MessageLocation place : passedIn.getOrDefault(mailbox, Set.of())) {
      if (place.uid() < then.uidNext()) {
        seen += (wasVisible(place, first) ? 1 : 0) - (now.isVisible(mailbox, place.uid()) ? 1 : 0);
      }
    }
    return seen == then.seen();
  }

  /** Whether a message could be seen at a moment, which is not before the first. */
  private boolean wasVisible(MessageLocation place, AccountPosition moment) {
    MailboxPosition then = moment.of(place.mailbox());
    if (place.uid() >= then.uidNext()) {
      return false;
    }
    for (VisibilityChange passage : passages.getOrDefault(place, List.of())) {
      if (passage.modseq() > then.modseq()) {
        // What happened to it next tells how it was.
        return passage.isGone();
      }
    }
    return now.isVisible(place.mailbox(), place.uid());
  }

  /** Whether a mail could be seen anywhere at a moment. */
  boolean wasVisible(ContentId mail, AccountPosition moment) {
    return places(mail).stream().anyMatch(place -> wasVisible(place, moment));
  }

  private Set<MessageLocation> places(ContentId mail) {
    Set<MessageLocation> places = new HashSet<>(passedPlaces.getOrDefault(mail, Set.of()));
    now.rows().find(mail).ifPresent(row -> places.addAll(row.locations()));
    return places;
  }

  /** All mails that something happened to since the first moment. */
  NavigableSet<ContentId> touched() {
    NavigableSet<ContentId> touched = new TreeSet<>(passedPlaces.keySet());
    now.mailboxes()
        .forEach(
            (number, known) -> {
              MailboxPosition then = first.of(number);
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
  boolean wasChanged(ContentId mail, AccountPosition from, AccountPosition until) {
    for (MessageLocation place : places(mail)) {
      MailboxPosition before = from.of(place.mailbox());
      MailboxPosition after = until.of(place.mailbox());
      if (wasVisible(place, from) != wasVisible(place, until)) {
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
      if (modseq > before.modseq() && modseq <= after.modseq() && wasVisible(place, until)) {
        return true;
      }
    }
    return false;
  }
}
