package dev.staffetta.incoming.contacts;

import dev.staffetta.incoming.contacts.ContactsCommand.Signal;
import dev.staffetta.incoming.contacts.ContactsCommand.StoreSaid;
import dev.staffetta.sharding.AtHand;
import dev.staffetta.sharding.Place;
import dev.staffetta.sharding.StoredEntity;
import java.time.Duration;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.persistence.typed.javadsl.Effect;

/**
 * The entity that holds one account's contacts. Its id is the account's address; {@link Comebacks}
 * has a few entities of its own.
 */
final class ContactList extends StoredEntity<ContactsCommand, ContactsChange, Contacts, Done> {
  /** A snapshot has up to 70 KB, a change some tens of bytes. */
  private static final int SNAPSHOT_EVERY = 500;

  private static final Duration IDLE = Duration.ofMinutes(2);

  private final String account;
  private final AtHand<Contacts> atHand;

  static Behavior<ContactsCommand> create(
      String account, Place<ContactsCommand> place, AtHand<Contacts> atHand) {
    return start(ContactsCommand.class, start -> new ContactList(account, start, place, atHand));
  }

  private ContactList(
      String account,
      Start<ContactsCommand> start,
      Place<ContactsCommand> place,
      AtHand<Contacts> atHand) {
    super(
        ContactBook.TYPE.name() + "|" + account,
        start,
        place,
        new OwnWords<>(StoreSaid::new, Signal.FLUSH, Signal.STOP),
        SNAPSHOT_EVERY);
    this.account = account;
    this.atHand = atHand;
    start.context().setReceiveTimeout(IDLE, Signal.IDLE);
  }

  @Override
  public Contacts emptyState() {
    return Contacts.NONE;
  }

  @Override
  protected Done circumstances(long lastChange) {
    return Done.getInstance();
  }

  @Override
  protected void written(Contacts contacts) {
    atHand.show(account, this, contacts);
  }

  @Override
  protected void confirmed(Contacts contacts) {
    atHand.show(account, this, contacts);
  }

  @Override
  protected void ended() {
    atHand.withdraw(account, this);
  }

  @Override
  protected Effect<ContactsChange, Contacts> onOther(Contacts contacts, ContactsCommand message) {
    if (message == Signal.IDLE && isIdle()) {
      leave();
    }
    return Effect().none();
  }
}
