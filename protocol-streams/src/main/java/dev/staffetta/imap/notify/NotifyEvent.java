package dev.staffetta.imap.notify;

import java.util.Arrays;
import java.util.Optional;
import java.util.stream.Collectors;

/** The events that a client can ask for (RFC 5465 5). */
public enum NotifyEvent {
  MESSAGE_NEW("MessageNew"),
  MESSAGE_EXPUNGE("MessageExpunge"),
  FLAG_CHANGE("FlagChange"),
  MAILBOX_NAME("MailboxName"),
  SUBSCRIPTION_CHANGE("SubscriptionChange"),
  MAILBOX_METADATA_CHANGE("MailboxMetadataChange"),
  SERVER_METADATA_CHANGE("ServerMetadataChange");

  private final String keyword;

  NotifyEvent(String keyword) {
    this.keyword = keyword;
  }

  /** The event with this name, in any case. */
  public static Optional<NotifyEvent> named(String name) {
    return Arrays.stream(values())
        .filter(event -> event.keyword.equalsIgnoreCase(name))
        .findFirst();
  }

  /** All names, as BADEVENT lists them (RFC 5465 3.1). */
  public static String supported() {
    return Arrays.stream(values()).map(event -> event.keyword).collect(Collectors.joining(" "));
  }

  /** Whether the event concerns messages rather than mailboxes (RFC 5465 8, message-event). */
  public boolean isMessageEvent() {
    return this == MESSAGE_NEW || this == MESSAGE_EXPUNGE || this == FLAG_CHANGE;
  }
}
