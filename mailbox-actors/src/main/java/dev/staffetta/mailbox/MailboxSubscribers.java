package dev.staffetta.mailbox;

import dev.staffetta.mailbox.MailboxCommand.SessionPosition;
import dev.staffetta.mailbox.MailboxCommand.Subscribe;
import dev.staffetta.model.MailboxEvent;
import dev.staffetta.ports.Mailboxes.Access;
import dev.staffetta.sharding.ChunkedReplySender;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * The sessions that have a mailbox open. Owned by the mailbox's actor and used only on its thread.
 */
final class MailboxSubscribers {
  /** Of more than so many messages or ranges a session on another node has to ask. */
  private static final int MAX_NOTIFICATION_SIZE = 2000;

  /** In the order in which they came. */
  private final Map<ActorRef<MailboxNotification>, Access> accesses = new LinkedHashMap<>();

  /** Whether it is new. */
  boolean add(ActorRef<MailboxNotification> subscriber, Access access) {
    return accesses.put(subscriber, access) == null;
  }

  /** Whether it was the last one that may write. */
  boolean remove(ActorRef<MailboxNotification> subscriber) {
    return accesses.remove(subscriber) == Access.READ_WRITE && !hasWriter();
  }

  boolean isEmpty() {
    return accesses.isEmpty();
  }

  /** Whether new messages are known to a session at once, so that they are \\Recent to it alone. */
  private boolean hasWriter() {
    return accesses.containsValue(Access.READ_WRITE);
  }

  /**
   * Whether new messages are \\Recent to a session: to the first that may write; as long as there
   * is none, to all (RFC 3501 2.3.2).
   */
  private boolean isRecentTo(ActorRef<MailboxNotification> subscriber) {
    return accesses.entrySet().stream()
        .filter(entry -> entry.getValue() == Access.READ_WRITE)
        .findFirst()
        .map(first -> first.getKey().equals(subscriber))
        .orElse(true);
  }

  /** From this UID on messages are \\Recent to a session that comes now. */
  long recentFrom(MailboxState current) {
    return hasWriter() ? current.uidNext() : current.recentFrom();
  }

  /** The same for one that may be here: who takes what is new takes what it missed of that too. */
  long recentFrom(MailboxState current, Subscribe command) {
    return hasWriter() && isRecentTo(command.subscriber())
        ? command.known().map(SessionPosition::uidNext).orElse(current.uidNext())
        : recentFrom(current);
  }

  /** Tells all of them; those on other nodes only that there is something, if it is much. */
  void publish(List<MailboxEvent.Changed> events, long uidValidity) {
    for (MailboxEvent.Changed event : events) {
      MailboxNotification.EventOccurred told = new MailboxNotification.EventOccurred(event, false);
      MailboxNotification.EventOccurred elsewhere =
          new MailboxNotification.EventOccurred(event, true);
      MailboxNotification.ResyncRequired stands =
          new MailboxNotification.ResyncRequired(uidValidity, event.modseq());
      boolean isMuch =
          event.added().size() + event.changed().size() + event.expunged().ranges().size()
              > MAX_NOTIFICATION_SIZE;
      for (ActorRef<MailboxNotification> subscriber : accesses.keySet()) {
        if (isMuch && !ChunkedReplySender.isLocal(subscriber)) {
          subscriber.tell(stands);
        } else {
          subscriber.tell(isRecentTo(subscriber) ? told : elsewhere);
        }
      }
    }
  }

  /** The mailbox is no more. */
  void publishDeleted() {
    accesses
        .keySet()
        .forEach(subscriber -> subscriber.tell(new MailboxNotification.MailboxDeleted()));
    accesses.clear();
  }
}
