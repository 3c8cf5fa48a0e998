package dev.staffetta.incoming.contacts;

import dev.staffetta.sharding.StateChange;
import java.util.List;

/** A persisted event of an account's contacts. */
sealed interface ContactsChange extends StateChange<Contacts> {
  /** These are new, or one more time so. */
  record Met(List<Long> addresses, List<Long> mails, List<String> forwarders)
      implements ContactsChange {
    public Met {
      addresses = List.copyOf(addresses);
      mails = List.copyOf(mails);
      forwarders = List.copyOf(forwarders);
    }

    @Override
    public Contacts applyTo(Contacts contacts) {
      return contacts.after(addresses, mails, forwarders);
    }
  }

  /** What these passed on was junk. */
  record Parted(List<String> forwarders) implements ContactsChange {
    public Parted {
      forwarders = List.copyOf(forwarders);
    }

    @Override
    public Contacts applyTo(Contacts contacts) {
      return contacts.without(forwarders);
    }
  }

  /** All of it is forgotten. */
  record Forgotten() implements ContactsChange {
    @Override
    public Contacts applyTo(Contacts contacts) {
      return Contacts.NONE;
    }

    @Override
    public boolean makesRoom() {
      return true;
    }
  }
}
