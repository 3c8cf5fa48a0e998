package dev.staffetta.imap.search;

import dev.staffetta.imap.search.TextViewReader.View;
import dev.staffetta.mime.EncodedWords;
import dev.staffetta.mime.HeaderFieldReader;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Searches for strings in one region of a message, chunk by chunk. Used by one thread. */
final class RegionSearcher {
  private final SearchRegion region;
  private final SearchCandidate candidate;
  private final boolean isHeader;

  /** Not yet found. */
  private final List<ContentSearchString> wanted;

  private final HeaderFieldReader fields = new HeaderFieldReader(this::field);
  private final TextViewReader reader;
  private final List<ViewSearch> searches = new ArrayList<>();

  /** The search for one string in one form of a text part. */
  private record ViewSearch(
      ContentSearchString text, View view, SubstringMatcher.StreamingMatch match) {}

  /**
   * @param texts those that the region may hold and that were not found before
   */
  RegionSearcher(SearchRegion region, List<ContentSearchString> texts, SearchCandidate candidate) {
    this.candidate = candidate;
    this.region = region;
    this.isHeader = region.kind() != SearchRegion.Kind.TEXT;
    this.wanted = new ArrayList<>(texts);
    Set<View> views = EnumSet.noneOf(View.class);
    for (ContentSearchString text : texts) {
      for (View view : viewsOf(text)) {
        views.add(view);
        searches.add(new ViewSearch(text, view, text.needle().search()));
      }
    }
    this.reader = new TextViewReader(region.part(), views);
  }

  private static List<View> viewsOf(ContentSearchString text) {
    return text.where() == ContentSearchString.Scope.VISIBLE_BODY
        ? List.of(View.VISIBLE)
        : List.of(View.SOURCE, View.RENDERED);
  }

  /** Takes the next chunk; whether there is still something to look for. */
  boolean offer(byte[] bytes) {
    if (isHeader) {
      fields.offer(bytes);
    } else {
      text(reader.read(bytes));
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
      text(reader.readLast(new byte[0]));
    }
  }

  private void text(Map<View, String> views) {
    for (ViewSearch search : searches) {
      if (!isFound(search.text()) && search.match().offer(views.get(search.view()))) {
        candidate.markFound(search.text());
      }
    }
    wanted.removeIf(this::isFound);
  }

  private void field(String name, String octets) {
    String value = EncodedWords.decode(octets);
    for (ContentSearchString text : wanted) {
      boolean matches =
          switch (text.where()) {
            case FIELD -> text.field().equals(name) && text.needle().isIn(value);
            case BODY, ANYWHERE -> text.needle().isIn(name + ": " + value);
            case VISIBLE_BODY -> text.needle().isIn(AccentFolder.fold(name + ": " + value));
          };
      if (matches) {
        candidate.markFound(text);
      }
    }
    wanted.removeIf(this::isFound);
  }

  private boolean isFound(ContentSearchString text) {
    return candidate.match(text) == MatchOutcome.YES;
  }
}
