package dev.staffetta.mailbox;

import dev.staffetta.mailbox.MailboxCommand.Known;
import dev.staffetta.mailbox.MailboxCommand.Subscribe;
import dev.staffetta.ports.MailboxEvent;
import dev.staffetta.ports.Mailboxes.Access;
import dev.staffetta.sharding.ParcelKeeper;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * The sessions that have a mailbox open. Owned by the mailbox's actor and used only on its thread.
 */
final class Subscribers {
  /** Of more than so many messages or ranges a session on another node has to ask. */
  private static final int MAX_TOLD = 2000;

  /** In the order in which they came. */
  private final Map<ActorRef<Notice>, Access> accesses = new LinkedHashMap<>();

  /** Whether it is new. */
  boolean add(ActorRef<Notice> subscriber, Access access) {
    return accesses.put(subscriber, access) == null;
  }

  /** Whether it was the last one that may write. */
  boolean remove(ActorRef<Notice> subscriber) {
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
  private boolean isRecentTo(ActorRef<Notice> subscriber) {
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
        ? command.known().map(Known::uidNext).orElse(current.uidNext())
        : recentFrom(current);
  }

  /** Tells all of them; those on other nodes only that there is something, if it is much. */
  void tell(List<MailboxEvent.Changed> events, long uidValidity) {
    for (MailboxEvent.Changed event : events) {
      Notice.Told told = new Notice.Told(event, false);
      Notice.Told elsewhere = new Notice.Told(event, true);
      Notice.Stands stands = new Notice.Stands(uidValidity, event.modseq());
      boolean isMuch =
          event.added().size() + event.changed().size() + event.expunged().ranges().size()
              > MAX_TOLD;
      for (ActorRef<Notice> subscriber : accesses.keySet()) {
        if (isMuch && !ParcelKeeper.isHere(subscriber)) {
          subscriber.tell(stands);
        } else {
          subscriber.tell(isRecentTo(subscriber) ? told : elsewhere);
        }
      }
    }
  }

  /** The mailbox is no more. */
  void tellGone() {
    accesses.keySet().forEach(subscriber -> subscriber.tell(new Notice.Gone()));
    accesses.clear();
  }
}
