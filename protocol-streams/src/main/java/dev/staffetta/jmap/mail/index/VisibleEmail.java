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
 * @param message one of the copies
 * @param flags {@code \Seen} if all copies have it, any other flag if some copy has it, as in Cyrus
 * @param places the locations of the visible copies; empty means all locations of the row
 */
record VisibleEmail(EmailRow row, Message message, FlagSet flags, List<MessageLocation> places) {
  /** The bits of the system flags that JMAP shows, by keyword (RFC 8621 4.1.1). */
  private static final Map<String, Long> FLAG_BITS_BY_KEYWORD =
      Map.of(
          "$seen", SystemFlags.SEEN,
          "$answered", SystemFlags.ANSWERED,
          "$flagged", SystemFlags.FLAGGED,
          "$draft", SystemFlags.DRAFT);

  static VisibleEmail of(EmailRow row, Message only) {
    return new VisibleEmail(row, only, only.flagSet(), List.of());
  }

  /** Merges several copies, each with its location. */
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

  /** Whether the email counts as unread: neither seen nor a draft (RFC 8621 2). */
  boolean isUnread() {
    return (flags.system() & (SystemFlags.SEEN | SystemFlags.DRAFT)) == 0;
  }

  boolean hasKeyword(String keyword) {
    Long bit = FLAG_BITS_BY_KEYWORD.get(keyword);
    return bit == null ? flags.keywords().contains(keyword) : (flags.system() & bit) != 0;
  }

  boolean isIn(long mailbox) {
    if (places.isEmpty()) {
      return row.isIn(mailbox);
    }
    return places.stream().anyMatch(location -> location.mailbox() == mailbox);
  }

  /** The locations of the visible copies. */
  List<MessageLocation> visibleLocations() {
    return places.isEmpty() ? row.locations() : places;
  }

  /** The distinct numbers of the mailboxes in which the email is visible. */
  List<Long> mailboxes() {
    return places.isEmpty() && row.size() == 1
        ? List.of(row.mailbox(0))
        : visibleLocations().stream().map(MessageLocation::mailbox).distinct().toList();
  }

  Email toEmail() {
    Set<String> keywords = new HashSet<>();
    FLAG_BITS_BY_KEYWORD.forEach(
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
