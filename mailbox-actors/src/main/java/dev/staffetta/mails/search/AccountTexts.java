package dev.staffetta.mails.search;

import dev.staffetta.imap.search.CaseFold;
import dev.staffetta.mails.search.BlockFiles.Stored;
import dev.staffetta.mails.search.MailBlock.Matches;
import dev.staffetta.ports.AccountId;
import dev.staffetta.ports.ContentId;
import dev.staffetta.ports.TextIndex.Found;
import dev.staffetta.ports.TextIndex.Has;
import dev.staffetta.ports.TextIndex.Heading;
import dev.staffetta.ports.TextIndex.Sought;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** One account's search index on this node. Every call may block. */
record AccountTexts(BlockFiles files, AccountId account) {
  /**
   * So many texts are looked for, each in all mails; a client may ask for ten thousand in one
   * search. Of the others nothing is known.
   */
  static final int MOST_TEXTS = 32;

  /** Nor of one with more chars. */
  static final int LONGEST_TEXT = 4000;

  /** Which mails have each of these texts. */
  List<Found> find(List<Sought> texts) {
    List<Sought> some =
        texts.stream()
            .filter(text -> text.text().length() <= LONGEST_TEXT)
            .distinct()
            .limit(MOST_TEXTS)
            .toList();
    List<Sought> folded =
        some.stream().map(one -> new Sought(one.where(), CaseFold.fold(one.text()))).toList();
    List<BlockIds> ids = new ArrayList<>();
    List<List<Matches>> matches = new ArrayList<>();
    for (Stored stored : files.of(account)) {
      try {
        BlockIds its = stored.block().ids();
        matches.add(stored.block().find(folded));
        ids.add(its);
      } catch (DamagedBlockException e) {
        files.isDamaged(account, stored, e);
      }
    }
    List<Found> found = new ArrayList<>();
    for (Sought text : texts) {
      int number = some.indexOf(text);
      found.add(
          number < 0
              ? mail -> Has.UNKNOWN
              : new FoundMails(
                  new MailPlaces(ids), matches.stream().map(all -> all.get(number)).toList()));
    }
    return found;
  }

  /** What mails are ordered by; empty where it is not written down. */
  List<Optional<Heading>> headings(List<ContentId> mails) {
    List<Stored> blocks = new ArrayList<>();
    List<BlockIds> ids = new ArrayList<>();
    for (Stored stored : files.of(account)) {
      try {
        ids.add(stored.block().ids());
        blocks.add(stored);
      } catch (DamagedBlockException e) {
        files.isDamaged(account, stored, e);
      }
    }
    MailPlaces places = new MailPlaces(ids);
    Map<Integer, Optional<MailBlock.Headings>> known = new HashMap<>();
    List<Optional<Heading>> headings = new ArrayList<>(mails.size());
    for (ContentId mail : mails) {
      long place = places.of(mail);
      headings.add(
          place < 0
              ? Optional.empty()
              : known
                  .computeIfAbsent(MailPlaces.block(place), number -> headings(blocks.get(number)))
                  .map(all -> all.of(MailPlaces.mail(place))));
    }
    return headings;
  }

  private Optional<MailBlock.Headings> headings(Stored stored) {
    try {
      return Optional.of(stored.block().headings());
    } catch (DamagedBlockException e) {
      files.isDamaged(account, stored, e);
      return Optional.empty();
    }
  }
}
