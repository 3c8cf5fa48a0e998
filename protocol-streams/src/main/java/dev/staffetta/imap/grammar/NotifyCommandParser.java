package dev.staffetta.imap.grammar;

import dev.staffetta.imap.fetch.FetchItem;
import dev.staffetta.imap.notify.NotifyEvent;
import dev.staffetta.imap.notify.NotifyRequest;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Parses the arguments of NOTIFY (RFC 5465 8), and checks which events go together (RFC 5465 5).
 */
final class NotifyCommandParser {
  private final ImapTokenizer reader;
  private final List<NotifyRequest.Group> groups = new ArrayList<>();
  private Optional<NotifyRequest.Selected> selected = Optional.empty();
  private boolean hasUnsupportedEvent;

  private NotifyCommandParser(ImapTokenizer reader) {
    this.reader = reader;
  }

  /** Parses the arguments of NOTIFY. */
  static NotifyRequest parse(ImapTokenizer reader) throws ImapSyntaxException {
    reader.space();
    return switch (reader.keyword()) {
      case "NONE" -> NotifyRequest.NONE;
      case "SET" -> new NotifyCommandParser(reader).readSet();
      default -> throw new ImapSyntaxException("NOTIFY requires SET or NONE");
    };
  }

  private NotifyRequest readSet() throws ImapSyntaxException {
    reader.space();
    boolean sendsStatus = reader.takeWord("STATUS ");
    do {
      reader.expect('(');
      readGroup();
      reader.expect(')');
    } while (reader.take(' '));
    if (groups.stream().allMatch(group -> group.events().isEmpty())) {
      groups.clear();
    }
    return new NotifyRequest(
        true,
        sendsStatus,
        selected.orElse(NotifyRequest.Selected.NONE),
        groups,
        hasUnsupportedEvent);
  }

  private void readGroup() throws ImapSyntaxException {
    String specifier = reader.keyword();
    switch (specifier) {
      case "SELECTED" -> readSelected(false);
      case "SELECTED-DELAYED" -> readSelected(true);
      // INBOXES equals PERSONAL, because Sieve scripts can deliver to any folder (RFC 5465 6.3).
      case "PERSONAL", "INBOXES" -> readOthers(NotifyRequest.Scope.PERSONAL, List.of());
      case "SUBSCRIBED" -> readOthers(NotifyRequest.Scope.SUBSCRIBED, List.of());
      case "SUBTREE" -> readOthers(NotifyRequest.Scope.SUBTREE, MultiMailboxSearch.names(reader));
      case "MAILBOXES" ->
          readOthers(NotifyRequest.Scope.MAILBOXES, MultiMailboxSearch.names(reader));
      default -> throw new ImapSyntaxException("unknown NOTIFY mailbox specifier " + specifier);
    }
  }

  private void readSelected(boolean isDelayed) throws ImapSyntaxException {
    if (selected.isPresent()) {
      throw new ImapSyntaxException("only one of SELECTED and SELECTED-DELAYED may be given, once");
    }
    Set<FetchItem> items = new LinkedHashSet<>();
    Set<NotifyEvent> events = readEvents(items);
    if (!events.stream().allMatch(NotifyEvent::isMessageEvent)) {
      throw new ImapSyntaxException(
          "SELECTED takes only MessageNew, MessageExpunge and FlagChange");
    }
    selected = Optional.of(new NotifyRequest.Selected(isDelayed, events, List.copyOf(items)));
  }

  private void readOthers(NotifyRequest.Scope scope, List<String> names)
      throws ImapSyntaxException {
    Set<FetchItem> items = new LinkedHashSet<>();
    Set<NotifyEvent> events = readEvents(items);
    if (!items.isEmpty()) {
      throw new ImapSyntaxException("MessageNew takes FETCH items only for the selected mailbox");
    }
    groups.add(new NotifyRequest.Group(scope, names, events));
  }

  /** Adds the FETCH items of MessageNew to {@code items}. */
  private Set<NotifyEvent> readEvents(Set<FetchItem> items) throws ImapSyntaxException {
    reader.space();
    Set<NotifyEvent> events = EnumSet.noneOf(NotifyEvent.class);
    if (reader.takeWord("NONE")) {
      return events;
    }
    reader.expect('(');
    do {
      Optional<NotifyEvent> event = NotifyEvent.named(reader.atom());
      event.ifPresent(events::add);
      hasUnsupportedEvent |= event.isEmpty();
      if (event.equals(Optional.of(NotifyEvent.MESSAGE_NEW)) && reader.takeWord(" (")) {
        reader.resetTo(reader.position() - 1);
        items.addAll(FetchItemParser.items(reader));
      }
    } while (reader.take(' '));
    reader.expect(')');
    boolean hasBoth =
        events.contains(NotifyEvent.MESSAGE_NEW) && events.contains(NotifyEvent.MESSAGE_EXPUNGE);
    if (!hasBoth && !hasUnsupportedEvent && events.stream().anyMatch(NotifyEvent::isMessageEvent)) {
      throw new ImapSyntaxException(
          "MessageNew and MessageExpunge go together, and FlagChange requires both");
    }
    return events;
  }
}
