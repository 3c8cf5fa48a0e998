package dev.staffetta.ports;

import dev.staffetta.model.MailboxView;

/**
 * A mailbox that a session has selected. Until it is closed, the listener given at opening is
 * notified of each change.
 */
public interface OpenMailbox {
  /**
   * How it stood at opening; every change since then reaches the listener. The messages of a large
   * mailbox may still have to be {@linkplain dev.staffetta.model.MessageTable#load loaded}; its
   * counts, those of \Recent messages too, are there at once.
   */
  MailboxView view();

  /**
   * Messages with this UID or a higher one are \Recent to this session (RFC 3501 2.3.2), but for
   * those of which a {@link dev.staffetta.model.MailboxEvent.RecentElsewhere} is told; none: the
   * UIDNEXT.
   */
  long recentFrom();

  /**
   * Has the mailbox looked at anew, in case an event was lost on the way; what was missed comes to
   * the listener.
   */
  void refresh();

  /** Ends the subscription. May be called twice. */
  void close();
}
