package dev.staffetta.jmap.mail.index;

import dev.staffetta.model.ContentId;
import dev.staffetta.ports.EmailIndex.MessageLocation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * An email of the account and its locations, visible or not, since \Deleted can be removed again.
 * About 50 bytes, so that all emails of an account fit in memory. Immutable.
 */
final class EmailRow {
  private static final long[] NOWHERE = {};

  private final long high;
  private final long low;
  private final long thread;

  /** The first place: mailbox number and UID, half of the long each. */
  private final long place;

  private final long[] others;

  private EmailRow(ContentId id, long thread, long place, long[] others) {
    this.high = id.high();
    this.low = id.low();
    this.thread = thread;
    this.place = place;
    this.others = others;
  }

  /**
   * A mail.
   *
   * @param places at least one
   */
  static EmailRow of(ContentId id, long thread, List<MessageLocation> places) {
    long[] all = places.stream().mapToLong(EmailRow::packed).sorted().toArray();
    return new EmailRow(
        id, thread, all[0], all.length == 1 ? NOWHERE : Arrays.copyOfRange(all, 1, all.length));
  }

  private static long packed(MessageLocation place) {
    return place.mailbox() << Integer.SIZE | place.uid();
  }

  private static MessageLocation place(long packed) {
    return new MessageLocation(packed >>> Integer.SIZE, packed & 0xFFFF_FFFFL);
  }

  ContentId id() {
    return new ContentId(high, low);
  }

  long thread() {
    return thread;
  }

  /** How many places there are. */
  int size() {
    return 1 + others.length;
  }

  /** The number of the mailbox of a place, from 0. */
  long mailbox(int index) {
    return packed(index) >>> Integer.SIZE;
  }

  /** The UID of a place. */
  long uid(int index) {
    return packed(index) & 0xFFFF_FFFFL;
  }

  private long packed(int index) {
    return index == 0 ? place : others[index - 1];
  }

  List<MessageLocation> locations() {
    List<MessageLocation> all = new ArrayList<>(size());
    for (int i = 0; i < size(); i++) {
      all.add(place(packed(i)));
    }
    return all;
  }

  /** Whether it lies in a mailbox. */
  boolean isIn(long mailbox) {
    for (int i = 0; i < size(); i++) {
      if (mailbox(i) == mailbox) {
        return true;
      }
    }
    return false;
  }

  /** With its locations in these mailboxes only; empty if it has none there. */
  Optional<EmailRow> restrictedTo(Set<Long> mailboxes) {
    if (size() == 1) {
      return mailboxes.contains(mailbox(0)) ? Optional.of(this) : Optional.empty();
    }
    List<MessageLocation> kept = locations();
    kept.removeIf(location -> !mailboxes.contains(location.mailbox()));
    return kept.isEmpty() ? Optional.empty() : Optional.of(of(id(), thread, kept));
  }

  /** As ids are ordered. */
  int compareTo(ContentId id) {
    int byHigh = Long.compareUnsigned(high, id.high());
    return byHigh != 0 ? byHigh : Long.compareUnsigned(low, id.low());
  }
}
