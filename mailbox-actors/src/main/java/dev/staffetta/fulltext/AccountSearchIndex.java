package dev.staffetta.fulltext;

import dev.staffetta.fulltext.IndexBlockStore.StoredBlock;
import dev.staffetta.fulltext.SearchIndexBlock.Matches;
import dev.staffetta.imap.search.CaseFolder;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.ContentId;
import dev.staffetta.ports.TextIndex.IndexMatches;
import dev.staffetta.ports.TextIndex.MatchResult;
import dev.staffetta.ports.TextIndex.SearchTerm;
import dev.staffetta.ports.TextIndex.SortFields;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** One account's search index on this node. Every call may block. */
record AccountSearchIndex(IndexBlockStore files, AccountId account) {
  /**
   * So many texts are looked for, each in all mails; a client may ask for ten thousand in one
   * search. Of the others nothing is known.
   */
  static final int MAX_TEXTS = 32;

  /** Nor of one with more chars. */
  static final int MAX_TEXT_LENGTH = 4000;

  /** Which mails have each of these texts. */
  List<IndexMatches> find(List<SearchTerm> texts) {
    List<SearchTerm> some =
        texts.stream()
            .filter(text -> text.text().length() <= MAX_TEXT_LENGTH)
            .distinct()
            .limit(MAX_TEXTS)
            .toList();
    List<SearchTerm> folded =
        some.stream().map(one -> new SearchTerm(one.where(), CaseFolder.fold(one.text()))).toList();
    List<IndexBlockIds> ids = new ArrayList<>();
    List<List<Matches>> matches = new ArrayList<>();
    for (StoredBlock stored : files.of(account)) {
      try {
        IndexBlockIds its = stored.block().ids();
        matches.add(stored.block().find(folded));
        ids.add(its);
      } catch (DamagedBlockException e) {
        files.markDamaged(account, stored, e);
      }
    }
    List<IndexMatches> found = new ArrayList<>();
    for (SearchTerm text : texts) {
      int number = some.indexOf(text);
      found.add(
          number < 0
              ? mail -> MatchResult.UNKNOWN
              : new IndexSearchResult(
                  new IndexedMessageLocator(ids),
                  matches.stream().map(all -> all.get(number)).toList()));
    }
    return found;
  }

  /** What mails are ordered by; empty where it is not written down. */
  List<Optional<SortFields>> headings(List<ContentId> mails) {
    List<StoredBlock> blocks = new ArrayList<>();
    List<IndexBlockIds> ids = new ArrayList<>();
    for (StoredBlock stored : files.of(account)) {
      try {
        ids.add(stored.block().ids());
        blocks.add(stored);
      } catch (DamagedBlockException e) {
        files.markDamaged(account, stored, e);
      }
    }
    IndexedMessageLocator places = new IndexedMessageLocator(ids);
    Map<Integer, Optional<SearchIndexBlock.Headings>> known = new HashMap<>();
    List<Optional<SortFields>> headings = new ArrayList<>(mails.size());
    for (ContentId mail : mails) {
      long place = places.of(mail);
      headings.add(
          place < 0
              ? Optional.empty()
              : known
                  .computeIfAbsent(
                      IndexedMessageLocator.block(place), number -> headings(blocks.get(number)))
                  .map(all -> all.of(IndexedMessageLocator.mail(place))));
    }
    return headings;
  }

  private Optional<SearchIndexBlock.Headings> headings(StoredBlock stored) {
    try {
      return Optional.of(stored.block().headings());
    } catch (DamagedBlockException e) {
      files.markDamaged(account, stored, e);
      return Optional.empty();
    }
  }
}
