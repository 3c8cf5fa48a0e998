package dev.staffetta.inbound.correspondents;

import dev.staffetta.sharding.StateChange;
import java.util.List;

/** A persisted event of an account's contacts. */
sealed interface ContactsChange extends StateChange<ContactsState> {
  /** These are new, or one more time so. */
  record ContactsAdded(List<Long> addresses, List<Long> mails, List<String> forwarders)
      implements ContactsChange {
    public ContactsAdded {
      addresses = List.copyOf(addresses);
      mails = List.copyOf(mails);
      forwarders = List.copyOf(forwarders);
    }

    @Override
    public ContactsState applyTo(ContactsState contacts) {
      return contacts.after(addresses, mails, forwarders);
    }
  }

  /** What these passed on was junk. */
  record ForwardersDistrusted(List<String> forwarders) implements ContactsChange {
    public ForwardersDistrusted {
      forwarders = List.copyOf(forwarders);
    }

    @Override
    public ContactsState applyTo(ContactsState contacts) {
      return contacts.without(forwarders);
    }
  }

  /** All of it is forgotten. */
  record Cleared() implements ContactsChange {
    @Override
    public ContactsState applyTo(ContactsState contacts) {
      return ContactsState.NONE;
    }

    @Override
    public boolean freesSpace() {
      return true;
    }
  }
}
