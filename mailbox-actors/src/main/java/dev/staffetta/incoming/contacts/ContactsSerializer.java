package dev.staffetta.incoming.contacts;

import dev.staffetta.incoming.contacts.proto.ContactsProto;
import dev.staffetta.sharding.VersionedSerializer;
import org.pcollections.OrderedPMap;

/** Serializes accounts' contacts as defined in {@code contacts.proto}. */
public final class ContactsSerializer extends VersionedSerializer {
  private static final int IDENTIFIER = 7305;

  /** Made by Pekko. */
  public ContactsSerializer() {
    super(IDENTIFIER);
    form(
        "met.1",
        ContactsChange.Met.class,
        change ->
            ContactsProto.Met.newBuilder()
                .addAllAddress(change.addresses())
                .addAllMail(change.mails())
                .addAllForwarder(change.forwarders())
                .build(),
        ContactsProto.Met.parser(),
        change ->
            new ContactsChange.Met(
                change.getAddressList(), change.getMailList(), change.getForwarderList()));
    form(
        "parted.1",
        ContactsChange.Parted.class,
        change -> ContactsProto.Parted.newBuilder().addAllForwarder(change.forwarders()).build(),
        ContactsProto.Parted.parser(),
        change -> new ContactsChange.Parted(change.getForwarderList()));
    form(
        "forgotten.1",
        ContactsChange.Forgotten.class,
        change -> ContactsProto.Forgotten.getDefaultInstance(),
        ContactsProto.Forgotten.parser(),
        change -> new ContactsChange.Forgotten());
    form(
        "contacts.1",
        Contacts.class,
        ContactsSerializer::contacts,
        ContactsProto.Contacts.parser(),
        ContactsSerializer::contacts);
  }

  private static ContactsProto.Contacts contacts(Contacts contacts) {
    ContactsProto.Contacts.Builder stored =
        ContactsProto.Contacts.newBuilder()
            .addAllAddress(contacts.addresses())
            .addAllMail(contacts.mails());
    contacts
        .forwarders()
        .forEach(
            (domain, mails) ->
                stored.addForwarder(
                    ContactsProto.Forwarder.newBuilder().setDomain(domain).setMails(mails)));
    return stored.build();
  }

  private static Contacts contacts(ContactsProto.Contacts stored) {
    OrderedPMap<String, Integer> forwarders = OrderedPMap.empty();
    for (ContactsProto.Forwarder forwarder : stored.getForwarderList()) {
      forwarders = forwarders.plus(forwarder.getDomain(), forwarder.getMails());
    }
    return new Contacts(
        Marks.of(stored.getAddressList()), Marks.of(stored.getMailList()), forwarders);
  }
}
