package dev.staffetta.mailbox;

import com.fasterxml.jackson.annotation.JsonTypeName;
import dev.staffetta.model.MailboxEvent;
import dev.staffetta.sharding.EntityMessage;

/** A notification from a mailbox to its subscribers, sent in event order. */
@JsonTypeName("Notice")
public sealed interface MailboxNotification extends EntityMessage {
  /**
   * Something happened.
   *
   * @param isRecentElsewhere whether messages that it added are \\Recent to another subscriber
   */
  @JsonTypeName("Notice.Told")
  record EventOccurred(MailboxEvent.Changed event, boolean isRecentElsewhere)
      implements MailboxNotification {}

  /** The mailbox is no more. */
  @JsonTypeName("Notice.Gone")
  record MailboxDeleted() implements MailboxNotification {}

  /** The mailbox stands so now; what happened is too much to be told unasked. */
  @JsonTypeName("Notice.Stands")
  record ResyncRequired(long uidValidity, long modseq) implements MailboxNotification {}
}
