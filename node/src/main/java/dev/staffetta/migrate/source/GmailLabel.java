package dev.staffetta.migrate.source;

import java.util.Locale;

/** The meanings of Gmail's own labels, in the order of the columns of {@code gmail-labels.txt}. */
public enum GmailLabel {
  INBOX,
  SENT,
  DRAFTS,
  SPAM,
  TRASH,
  ARCHIVED,
  UNREAD,
  OPENED,
  STARRED,
  IMPORTANT,
  /** A tab of the inbox, such as Promotions. */
  CATEGORY;

  /** The name as it is spelled on the command line. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
