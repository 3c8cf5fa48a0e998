package dev.staffetta.jmap.mail.index;

import dev.staffetta.ports.FlagSet;
import dev.staffetta.ports.Flags;
import dev.staffetta.ports.Mails.Mail;
import dev.staffetta.ports.Mails.Place;
import dev.staffetta.ports.Message;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * An email as a JMAP client sees it: the merged view of its copies.
 *
 * @param message one of them
 * @param flags {@code \Seen} if all have it, each other if any has it, as Cyrus does
 * @param places of those that are seen, if not all are; else nothing
 */
record SeenMail(MailRow row, Message message, FlagSet flags, List<Place> places) {
  /** System flags that JMAP shows, by their bits (RFC 8621 4.1.1). */
  private static final Map<String, Long> SYSTEM =
      Map.of(
          "$seen", Flags.SEEN,
          "$answered", Flags.ANSWERED,
          "$flagged", Flags.FLAGGED,
          "$draft", Flags.DRAFT);

  static SeenMail of(MailRow row, Message only) {
    return new SeenMail(row, only, only.flagSet(), List.of());
  }

  /** Of several copies, one place each. */
  static SeenMail of(MailRow row, List<Message> copies, List<Place> places) {
    long any = 0;
    long all = ~0L;
    var keywords = copies.get(0).keywords();
    for (Message copy : copies) {
      any |= copy.flags();
      all &= copy.flags();
      keywords = keywords.plus(copy.keywords());
    }
    return new SeenMail(
        row,
        copies.get(0),
        new FlagSet((any & ~Flags.SEEN) | (all & Flags.SEEN), keywords),
        places);
  }

  /** Whether it is one that its reader has still to read (RFC 8621 2). */
  boolean isUnread() {
    return (flags.system() & (Flags.SEEN | Flags.DRAFT)) == 0;
  }

  boolean hasKeyword(String keyword) {
    Long bit = SYSTEM.get(keyword);
    return bit == null ? flags.keywords().contains(keyword) : (flags.system() & bit) != 0;
  }

  boolean isIn(long mailbox) {
    if (places.isEmpty()) {
      return row.isIn(mailbox);
    }
    return places.stream().anyMatch(place -> place.mailbox() == mailbox);
  }

  /** Where it is seen. */
  List<Place> seenPlaces() {
    return places.isEmpty() ? row.places() : places;
  }

  /** The numbers of the mailboxes where it is seen, each once. */
  List<Long> mailboxes() {
    return places.isEmpty() && row.size() == 1
        ? List.of(row.mailbox(0))
        : seenPlaces().stream().map(Place::mailbox).distinct().toList();
  }

  Mail mail() {
    Set<String> keywords = new HashSet<>();
    SYSTEM.forEach(
        (name, bit) -> {
          if ((flags.system() & bit) != 0) {
            keywords.add(name);
          }
        });
    for (String name : flags.keywords().names()) {
      keywords.add(name.toLowerCase(Locale.ROOT));
    }
    return new Mail(
        row.id(),
        row.thread(),
        new ArrayList<>(seenPlaces()),
        keywords,
        message.size(),
        message.internalDate());
  }
}
