package dev.staffetta.imap.search;

import dev.staffetta.mime.EncodedWords;
import dev.staffetta.mime.HeaderFieldReader;
import dev.staffetta.mime.TextDecoder;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/** Searches for strings in one region of a message, chunk by chunk. Used by one thread. */
final class RegionSearcher {
  private final SearchRegion region;
  private final SearchCandidate candidate;
  private final boolean isHeader;

  /** Not yet found. */
  private final List<ContentSearchString> wanted;

  private final HeaderFieldReader fields = new HeaderFieldReader(this::field);
  private final TextDecoder decoder;
  private final List<SubstringMatcher.StreamingMatch> searches;

  /**
   * @param texts those that the region may hold and that were not found before
   */
  RegionSearcher(SearchRegion region, List<ContentSearchString> texts, SearchCandidate candidate) {
    this.candidate = candidate;
    this.region = region;
    this.isHeader = region.kind() != SearchRegion.Kind.TEXT;
    this.wanted = new ArrayList<>(texts);
    this.decoder = TextDecoder.of(region.part());
    this.searches = new ArrayList<>(texts.stream().map(text -> text.needle().search()).toList());
  }

  /** Takes the next chunk; whether there is still something to look for. */
  boolean offer(byte[] bytes) {
    if (isHeader) {
      fields.offer(bytes);
    } else {
      text(decoder.decode(bytes, 0, bytes.length));
    }
    return !wanted.isEmpty();
  }

  /** Where it looks. */
  SearchRegion region() {
    return region;
  }

  /** The region has ended. */
  void finish() {
    if (isHeader) {
      fields.finish();
    } else {
      text(decoder.finish());
    }
  }

  private void text(String text) {
    String folded = CaseFolder.fold(text);
    for (int i = wanted.size() - 1; i >= 0; i--) {
      if (searches.get(i).offer(folded)) {
        candidate.markFound(wanted.remove(i));
        searches.remove(i);
      }
    }
  }

  private void field(String name, String octets) {
    String value = EncodedWords.decode(octets);
    Iterator<ContentSearchString> texts = wanted.iterator();
    while (texts.hasNext()) {
      ContentSearchString text = texts.next();
      boolean isFound =
          text.where() == ContentSearchString.Scope.FIELD
              ? text.field().equals(name) && text.needle().isIn(value)
              : text.needle().isIn(name + ": " + value);
      if (isFound) {
        candidate.markFound(text);
        texts.remove();
      }
    }
  }
}
