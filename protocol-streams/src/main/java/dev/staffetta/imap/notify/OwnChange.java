package dev.staffetta.imap.notify;

/**
 * A change to a folder that the client has just made itself, and is not notified of (RFC 5465 5).
 *
 * @param event the kind of notification that is left out
 */
public record OwnChange(NotifyEvent event, String name) {
  public OwnChange {
    name = MailboxFilter.normalize(name);
  }
}
