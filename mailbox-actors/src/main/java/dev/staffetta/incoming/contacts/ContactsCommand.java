package dev.staffetta.incoming.contacts;

import dev.staffetta.incoming.contacts.ContactsChange.Forgotten;
import dev.staffetta.incoming.contacts.ContactsChange.Met;
import dev.staffetta.incoming.contacts.ContactsChange.Parted;
import dev.staffetta.sharding.Answer;
import dev.staffetta.sharding.DecidedCommand;
import dev.staffetta.sharding.Decision;
import dev.staffetta.sharding.EntityMessage;
import dev.staffetta.sharding.StateQuestion;
import dev.staffetta.sharding.StoredEntity;
import java.util.List;
import java.util.OptionalLong;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;

/** A command or query for an account's contacts. */
sealed interface ContactsCommand extends EntityMessage {
  /** A command that may change them. */
  sealed interface Change
      extends ContactsCommand, DecidedCommand<Contacts, ContactsChange, Done, Done> {}

  /** The owner wrote to these, sent or answered these mails, and trusts these forwarders. */
  record Meet(
      List<Long> addresses,
      List<Long> mails,
      List<String> forwarders,
      ActorRef<Answer<Done>> replyTo)
      implements Change {
    public Meet {
      addresses = List.copyOf(addresses);
      mails = List.copyOf(mails);
      forwarders = List.copyOf(forwarders);
    }

    @Override
    public Decision<ContactsChange, Done> decide(Contacts contacts, Done nothingElse) {
      Met met =
          new Met(
              addresses.stream().filter(mark -> !contacts.addresses().contains(mark)).toList(),
              mails.stream().filter(mark -> !contacts.mails().contains(mark)).toList(),
              forwarders.stream()
                  .filter(
                      domain -> contacts.forwarders().getOrDefault(domain, 0) < Contacts.MOST_KEPT)
                  .toList());
      boolean isNothingNew =
          met.addresses().isEmpty() && met.mails().isEmpty() && met.forwarders().isEmpty();
      return Decision.answer(Done.getInstance(), isNothingNew ? List.of() : List.of(met));
    }
  }

  /** What these passed on was junk. */
  record Part(List<String> forwarders, ActorRef<Answer<Done>> replyTo) implements Change {
    public Part {
      forwarders = List.copyOf(forwarders);
    }

    @Override
    public Decision<ContactsChange, Done> decide(Contacts contacts, Done nothingElse) {
      List<String> known = forwarders.stream().filter(contacts.forwarders()::containsKey).toList();
      return Decision.answer(
          Done.getInstance(), known.isEmpty() ? List.of() : List.of(new Parted(known)));
    }
  }

  /** The account is another's from now on. */
  record Forget(ActorRef<Answer<Done>> replyTo) implements Change {
    @Override
    public Decision<ContactsChange, Done> decide(Contacts contacts, Done nothingElse) {
      return Decision.answer(
          Done.getInstance(), contacts.isEmpty() ? List.of() : List.of(new Forgotten()));
    }
  }

  /** Whether any of these is known. */
  record Knows(
      List<Long> addresses,
      List<Long> mails,
      List<String> forwarders,
      ActorRef<Answer<Boolean>> replyTo)
      implements ContactsCommand, StateQuestion<Contacts, Done, Boolean> {
    public Knows {
      addresses = List.copyOf(addresses);
      mails = List.copyOf(mails);
      forwarders = List.copyOf(forwarders);
    }

    @Override
    public Boolean answer(Contacts contacts, Done nothingElse) {
      return contacts.knows(addresses, mails, forwarders);
    }
  }

  /** What the store has of them. */
  record StoreSaid(OptionalLong sequenceNumber)
      implements ContactsCommand, StoredEntity.StoreWord {}

  /** To itself. */
  enum Signal implements ContactsCommand, ToItself {
    /** Write what has been gathered. */
    FLUSH,
    /** Nobody has asked for a while. */
    IDLE,
    /** Leave. */
    STOP
  }
}
