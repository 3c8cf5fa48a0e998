package dev.staffetta.jmap.mail.index;

import dev.staffetta.model.FlagSet;
import dev.staffetta.model.Message;
import dev.staffetta.model.SystemFlags;
import dev.staffetta.ports.EmailIndex.Email;
import dev.staffetta.ports.EmailIndex.MessageLocation;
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
record VisibleEmail(EmailRow row, Message message, FlagSet flags, List<MessageLocation> places) {
  /** System flags that JMAP shows, by their bits (RFC 8621 4.1.1). */
  private static final Map<String, Long> SYSTEM =
      Map.of(
          "$seen", SystemFlags.SEEN,
          "$answered", SystemFlags.ANSWERED,
          "$flagged", SystemFlags.FLAGGED,
          "$draft", SystemFlags.DRAFT);

  static VisibleEmail of(EmailRow row, Message only) {
    return new VisibleEmail(row, only, only.flagSet(), List.of());
  }

  /** Of several copies, one place each. */
  static VisibleEmail of(EmailRow row, List<Message> copies, List<MessageLocation> places) {
    long any = 0;
    long all = ~0L;
    var keywords = copies.get(0).keywords();
    for (Message copy : copies) {
      any |= copy.flags();
      all &= copy.flags();
      keywords = keywords.plus(copy.keywords());
    }
    return new VisibleEmail(
        row,
        copies.get(0),
        new FlagSet((any & ~SystemFlags.SEEN) | (all & SystemFlags.SEEN), keywords),
        places);
  }

  /** Whether it is one that its reader has still to read (RFC 8621 2). */
  boolean isUnread() {
    return (flags.system() & (SystemFlags.SEEN | SystemFlags.DRAFT)) == 0;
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
  List<MessageLocation> visibleLocations() {
    return places.isEmpty() ? row.locations() : places;
  }

  /** The numbers of the mailboxes where it is seen, each once. */
  List<Long> mailboxes() {
    return places.isEmpty() && row.size() == 1
        ? List.of(row.mailbox(0))
        : visibleLocations().stream().map(MessageLocation::mailbox).distinct().toList();
  }

  Email toEmail() {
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
    return new Email(
        row.id(),
        row.thread(),
        new ArrayList<>(visibleLocations()),
        keywords,
        message.size(),
        message.internalDate());
  }
}
