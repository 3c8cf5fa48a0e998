package dev.staffetta.mails;

import dev.staffetta.ports.Mails.Mail;
import dev.staffetta.ports.Mails.MailList;
import dev.staffetta.sharding.EntityMessage;
import dev.staffetta.sharding.Parcel;
import java.util.ArrayList;
import java.util.List;

/** A list of Emails sent in chunks, since each may have a thousand keywords. */
record MailsParcel(MailList value, List<List<Mail>> pieces) implements Parcel<MailList> {
  MailsParcel(MailList value) {
    this(value, ListPieces.of(value.mails(), MailsParcel::weight));
  }

  private static int weight(Mail mail) {
    return 150
        + 40 * mail.places().size()
        + mail.keywords().stream().mapToInt(keyword -> 4 + 3 * keyword.length()).sum();
  }

  @Override
  public Label<MailList> label() {
    return new MailsLabel(value.state());
  }

  @Override
  public int parts() {
    return pieces.size();
  }

  @Override
  public EntityMessage part(int number) {
    return new MailsPart(pieces.get(number));
  }

  /** All but the mails. */
  record MailsLabel(String state) implements Label<MailList> {
    @Override
    public MailList open(List<EntityMessage> parts) {
      List<Mail> mails = new ArrayList<>();
      parts.forEach(part -> mails.addAll(((MailsPart) part).mails()));
      return new MailList(state, mails);
    }
  }

  /** Some mails. */
  record MailsPart(List<Mail> mails) implements EntityMessage {
    MailsPart {
      mails = List.copyOf(mails);
    }
  }
}
