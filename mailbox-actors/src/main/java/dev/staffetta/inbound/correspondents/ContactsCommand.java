package dev.staffetta.inbound.correspondents;

import com.fasterxml.jackson.annotation.JsonTypeName;
import dev.staffetta.inbound.correspondents.ContactsChange.Cleared;
import dev.staffetta.inbound.correspondents.ContactsChange.ContactsAdded;
import dev.staffetta.inbound.correspondents.ContactsChange.ForwardersDistrusted;
import dev.staffetta.sharding.CommandDecision;
import dev.staffetta.sharding.EntityCommand;
import dev.staffetta.sharding.EntityMessage;
import dev.staffetta.sharding.EntityReply;
import dev.staffetta.sharding.StateQuery;
import dev.staffetta.sharding.StoredEntity;
import java.util.List;
import java.util.OptionalLong;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;

/** A command or query for an account's contacts. */
sealed interface ContactsCommand extends EntityMessage {
  /** A command that may change them. */
  sealed interface Change
      extends ContactsCommand, EntityCommand<ContactsState, ContactsChange, Done, Done> {}

  /** The owner wrote to these, sent or answered these mails, and trusts these forwarders. */
  @JsonTypeName("ContactsCommand.Meet")
  record AddContacts(
      List<Long> addresses,
      List<Long> mails,
      List<String> forwarders,
      ActorRef<EntityReply<Done>> replyTo)
      implements Change {
    public AddContacts {
      addresses = List.copyOf(addresses);
      mails = List.copyOf(mails);
      forwarders = List.copyOf(forwarders);
    }

    @Override
    public CommandDecision<ContactsChange, Done> decide(ContactsState contacts, Done nothingElse) {
      ContactsAdded met =
          new ContactsAdded(
              addresses.stream().filter(mark -> !contacts.addresses().contains(mark)).toList(),
              mails.stream().filter(mark -> !contacts.mails().contains(mark)).toList(),
              forwarders.stream()
                  .filter(
                      domain ->
                          contacts.forwarders().getOrDefault(domain, 0)
                              < ContactsState.MAX_TRUST_COUNT)
                  .toList());
      boolean isNothingNew =
          met.addresses().isEmpty() && met.mails().isEmpty() && met.forwarders().isEmpty();
      return CommandDecision.answer(Done.getInstance(), isNothingNew ? List.of() : List.of(met));
    }
  }

  /** What these passed on was junk. */
  @JsonTypeName("ContactsCommand.Part")
  record DistrustForwarders(List<String> forwarders, ActorRef<EntityReply<Done>> replyTo)
      implements Change {
    public DistrustForwarders {
      forwarders = List.copyOf(forwarders);
    }

    @Override
    public CommandDecision<ContactsChange, Done> decide(ContactsState contacts, Done nothingElse) {
      List<String> known = forwarders.stream().filter(contacts.forwarders()::containsKey).toList();
      return CommandDecision.answer(
          Done.getInstance(),
          known.isEmpty() ? List.of() : List.of(new ForwardersDistrusted(known)));
    }
  }

  /** The account is another's from now on. */
  record Forget(ActorRef<EntityReply<Done>> replyTo) implements Change {
    @Override
    public CommandDecision<ContactsChange, Done> decide(ContactsState contacts, Done nothingElse) {
      return CommandDecision.answer(
          Done.getInstance(), contacts.isEmpty() ? List.of() : List.of(new Cleared()));
    }
  }

  /** Whether any of these is known. */
  @JsonTypeName("ContactsCommand.Knows")
  record ContainsAny(
      List<Long> addresses,
      List<Long> mails,
      List<String> forwarders,
      ActorRef<EntityReply<Boolean>> replyTo)
      implements ContactsCommand, StateQuery<ContactsState, Done, Boolean> {
    public ContainsAny {
      addresses = List.copyOf(addresses);
      mails = List.copyOf(mails);
      forwarders = List.copyOf(forwarders);
    }

    @Override
    public Boolean answer(ContactsState contacts, Done nothingElse) {
      return contacts.knows(addresses, mails, forwarders);
    }
  }

  /** What the store has of them. */
  record StoreChecked(OptionalLong sequenceNumber)
      implements ContactsCommand, StoredEntity.StoreCheckResult {}

  /** To itself. */
  enum Signal implements ContactsCommand, LocalOnly {
    /** Write what has been gathered. */
    FLUSH,
    /** Nobody has asked for a while. */
    IDLE,
    /** Leave. */
    STOP
  }
}
