package dev.staffetta.mailbox;

import com.fasterxml.jackson.annotation.JsonTypeName;
import dev.staffetta.model.MailboxEvent;
import dev.staffetta.sharding.EntityMessage;

/** A notification from a mailbox to its subscribers, sent in event order. */
@JsonTypeName("Notice")
public sealed interface MailboxNotification extends EntityMessage {
  /**
   * The mailbox has changed.
   *
   * @param isRecentElsewhere whether the added messages are recent to another subscriber
   */
  @JsonTypeName("Notice.Told")
  record EventOccurred(MailboxEvent.Changed event, boolean isRecentElsewhere)
      implements MailboxNotification {}

  /** The mailbox was deleted. */
  @JsonTypeName("Notice.Gone")
  record MailboxDeleted() implements MailboxNotification {}

  /** The change is too large to push, so the subscriber must fetch the state at this modseq. */
  @JsonTypeName("Notice.Stands")
  record ResyncRequired(long uidValidity, long modseq) implements MailboxNotification {}
}
