package dev.staffetta.mails.search;

import dev.staffetta.mails.search.MailBlock.Matches;
import dev.staffetta.ports.ContentId;
import dev.staffetta.ports.TextIndex.Found;
import dev.staffetta.ports.TextIndex.Has;
import java.util.List;

/**
 * The result of a search in an account's index blocks.
 *
 * @param matches in each of the blocks
 */
record FoundMails(MailPlaces places, List<Matches> matches) implements Found {
  @Override
  public Has of(ContentId mail) {
    long place = places.of(mail);
    if (place < 0) {
      return Has.UNKNOWN;
    }
    Matches here = matches.get(MailPlaces.block(place));
    if (here.sure().get(MailPlaces.mail(place))) {
      return Has.YES;
    }
    return here.open().get(MailPlaces.mail(place)) ? Has.UNKNOWN : Has.NO;
  }
}
