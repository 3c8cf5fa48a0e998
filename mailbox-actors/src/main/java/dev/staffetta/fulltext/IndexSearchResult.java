package dev.staffetta.fulltext;

import dev.staffetta.fulltext.SearchIndexBlock.Matches;
import dev.staffetta.model.ContentId;
import dev.staffetta.ports.TextIndex.IndexMatches;
import dev.staffetta.ports.TextIndex.MatchResult;
import java.util.List;

/**
 * The result of a search in an account's index blocks.
 *
 * @param matches in each of the blocks
 */
record IndexSearchResult(IndexedMessageLocator places, List<Matches> matches)
    implements IndexMatches {
  @Override
  public MatchResult of(ContentId mail) {
    long place = places.of(mail);
    if (place < 0) {
      return MatchResult.UNKNOWN;
    }
    Matches here = matches.get(IndexedMessageLocator.block(place));
    if (here.sure().get(IndexedMessageLocator.mail(place))) {
      return MatchResult.YES;
    }
    return here.open().get(IndexedMessageLocator.mail(place))
        ? MatchResult.UNKNOWN
        : MatchResult.NO;
  }
}
