package dev.staffetta.mailbox;

import dev.staffetta.ports.MailboxEvent;
import dev.staffetta.sharding.EntityMessage;

/** A notification from a mailbox to its subscribers, sent in event order. */
public sealed interface Notice extends EntityMessage {
  /**
   * Something happened.
   *
   * @param isRecentElsewhere whether messages that it added are \\Recent to another subscriber
   */
  record Told(MailboxEvent.Changed event, boolean isRecentElsewhere) implements Notice {}

  /** The mailbox is no more. */
  record Gone() implements Notice {}

  /** The mailbox stands so now; what happened is too much to be told unasked. */
  record Stands(long uidValidity, long modseq) implements Notice {}
}
