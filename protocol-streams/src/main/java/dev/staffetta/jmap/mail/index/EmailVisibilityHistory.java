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
  private final AccountEmailSnapshot snapshot;
  private final AccountPosition startPosition;

  /** The visibility changes of each location, in chronological order. */
  private final Map<MessageLocation, List<VisibilityChange>> visibilityChanges = new HashMap<>();

  /** The locations with visibility changes, by mailbox number. */
  private final Map<Long, Set<MessageLocation>> changedLocationsByMailbox = new HashMap<>();

  /** The locations with visibility changes, by email; includes locations that no longer exist. */
  private final Map<ContentId, Set<MessageLocation>> changedLocationsByEmail = new HashMap<>();

  /**
   * Creates a history.
   *
   * @param visibilityChanges each mailbox's visibility changes since position {@code
   *     startPosition}, in order
   */
  EmailVisibilityHistory(
      AccountEmailSnapshot snapshot,
      AccountPosition startPosition,
      Map<Long, List<VisibilityChange>> visibilityChanges) {
    this.snapshot = snapshot;
    this.startPosition = startPosition;
    visibilityChanges.forEach(
        (mailbox, all) ->
            all.forEach(
                change -> {
                  MessageLocation location = new MessageLocation(mailbox, change.uid());
                  this.visibilityChanges
                      .computeIfAbsent(location, key -> new ArrayList<>(1))
                      .add(change);
                  changedLocationsByMailbox
                      .computeIfAbsent(mailbox, key -> new HashSet<>())
                      .add(location);
                  changedLocationsByEmail
                      .computeIfAbsent(change.content(), key -> new HashSet<>())
                      .add(location);
                }));
  }

  /**
   * Whether all messages visible in a mailbox at the start position are accounted for. False if the
   * changes have expired, or if a deleted mailbox is still expunging its messages.
   */
  boolean isComplete(long mailbox) {
    MailboxPosition then = startPosition.of(mailbox);
    long visibleCount =
        snapshot.mailboxes().containsKey(mailbox)
            ? AccountEmailSnapshot.countVisibleBelow(
                snapshot.mailboxes().get(mailbox).view(), then.uidNext())
            : 0;
    for (MessageLocation location : changedLocationsByMailbox.getOrDefault(mailbox, Set.of())) {
      if (location.uid() < then.uidNext()) {
        visibleCount +=
            (wasVisible(location, startPosition) ? 1 : 0)
                - (snapshot.isVisible(mailbox, location.uid()) ? 1 : 0);
      }
    }
    return visibleCount == then.seen();
  }

  /** Whether a message was visible at a position, which must not precede the start position. */
  private boolean wasVisible(MessageLocation location, AccountPosition position) {
    MailboxPosition then = position.of(location.mailbox());
    if (location.uid() >= then.uidNext()) {
      return false;
    }
    for (VisibilityChange change : visibilityChanges.getOrDefault(location, List.of())) {
      if (change.modseq() > then.modseq()) {
        // The next change reveals the earlier state: a message that was then hidden had been
        // visible.
        return change.isGone();
      }
    }
    return snapshot.isVisible(location.mailbox(), location.uid());
  }

  /** Whether an email was visible in any mailbox at a position. */
  boolean wasVisible(ContentId mail, AccountPosition position) {
    return locationsOf(mail).stream().anyMatch(location -> wasVisible(location, position));
  }

  private Set<MessageLocation> locationsOf(ContentId mail) {
    Set<MessageLocation> locations =
        new HashSet<>(changedLocationsByEmail.getOrDefault(mail, Set.of()));
    snapshot.rows().find(mail).ifPresent(row -> locations.addAll(row.locations()));
    return locations;
  }

  /** The ids of all emails with any change since the start position. */
  NavigableSet<ContentId> touched() {
    NavigableSet<ContentId> touched = new TreeSet<>(changedLocationsByEmail.keySet());
    snapshot
        .mailboxes()
        .forEach(
            (number, entry) -> {
              MailboxPosition then = startPosition.of(number);
              if (entry.standing().modseq() > then.modseq()) {
                for (MessageSegment segment : entry.view().messages().segments()) {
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

  /** Whether an email that was visible at both positions changed between them. */
  boolean wasChanged(ContentId mail, AccountPosition from, AccountPosition until) {
    for (MessageLocation location : locationsOf(mail)) {
      MailboxPosition before = from.of(location.mailbox());
      MailboxPosition after = until.of(location.mailbox());
      if (wasVisible(location, from) != wasVisible(location, until)) {
        return true;
      }
      long modseq =
          snapshot.mailboxes().containsKey(location.mailbox())
              ? snapshot
                  .mailboxes()
                  .get(location.mailbox())
                  .view()
                  .messages()
                  .find(location.uid())
                  .map(Message::modseq)
                  .orElse(0L)
              : 0;
      if (modseq > before.modseq() && modseq <= after.modseq() && wasVisible(location, until)) {
        return true;
      }
    }
    return false;
  }
}
