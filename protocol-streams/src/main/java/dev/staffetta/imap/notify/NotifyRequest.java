package dev.staffetta.imap.notify;

import dev.staffetta.imap.fetch.FetchItem;
import java.util.List;
import java.util.Set;

/**
 * The arguments of NOTIFY (RFC 5465 3.1).
 *
 * @param isSet false for NOTIFY NONE
 * @param sendsStatus whether the command is answered with the STATUS of each watched mailbox
 * @param groups the events of the mailboxes that are not selected; overlapping groups are combined
 * @param hasUnsupportedEvent whether the command names an event that is not a {@link NotifyEvent}
 */
public record NotifyRequest(
    boolean isSet,
    boolean sendsStatus,
    Selected selected,
    List<Group> groups,
    boolean hasUnsupportedEvent) {
  /** NOTIFY NONE. */
  public static final NotifyRequest NONE =
      new NotifyRequest(false, false, Selected.NONE, List.of(), false);

  public NotifyRequest {
    groups = List.copyOf(groups);
  }

  /**
   * The events of whichever mailbox is selected (RFC 5465 6.1).
   *
   * @param isDelayed whether expunges wait for a command that allows them
   * @param fetchItems sent for each new message
   */
  public record Selected(boolean isDelayed, Set<NotifyEvent> events, List<FetchItem> fetchItems) {
    public static final Selected NONE = new Selected(false, Set.of(), List.of());

    public Selected {
      events = Set.copyOf(events);
      fetchItems = List.copyOf(fetchItems);
    }
  }

  /** The mailbox specifiers (RFC 5465 6.2 to 6.6). */
  public enum Scope {
    PERSONAL,
    SUBSCRIBED,
    SUBTREE,
    MAILBOXES
  }

  /**
   * The events requested for a set of mailboxes.
   *
   * @param names empty unless the scope is SUBTREE or MAILBOXES
   * @param events empty for NONE
   */
  public record Group(Scope scope, List<String> names, Set<NotifyEvent> events) {
    public Group {
      names = List.copyOf(names);
      events = Set.copyOf(events);
    }
  }
}
