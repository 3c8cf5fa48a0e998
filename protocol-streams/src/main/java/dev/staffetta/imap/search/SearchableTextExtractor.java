package dev.staffetta.imap.search;

import dev.staffetta.imap.search.TextViewReader.View;
import dev.staffetta.mime.EncodedWords;
import dev.staffetta.mime.HeaderFieldReader;
import dev.staffetta.mime.MessageSummary;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;

/**
 * Extracts all text of one message that a search examines, folded in the same way, for building an
 * index in advance.
 */
public final class SearchableTextExtractor {
  private static final List<ContentSearchString> ANY_TEXT =
      List.of(
          new ContentSearchString(
              0, ContentSearchString.Scope.ANYWHERE, "", new SubstringMatcher("")));

  /** So much between two texts is rather read than left out, in bytes. */
  private static final int GAP = 4096;

  private final List<SearchRegion> regions;
  private final List<Extent> extents = new ArrayList<>();

  /** A stretch of the message that has to be read, in bytes. */
  public record Extent(long offset, long length) {
    private long end() {
      return offset + length;
    }

    private boolean holds(SearchRegion region) {
      return region.offset() >= offset && region.offset() + region.length() <= end();
    }
  }

  /** Who is told of the texts, each once and whole. */
  public interface Listener {
    /** A field of the message's header or of a part's, as {@code name: value}. */
    void header(String text);

    /** What BODY looks in (RFC 9051 6.4.4). */
    void body(String text);

    /** What JMAP's {@code body} looks in, folded by {@link AccentFolder}. */
    void visibleBody(String text);
  }

  /** The texts of a message. */
  public SearchableTextExtractor(MessageSummary summary) {
    regions = SearchRegion.of(summary, ANY_TEXT);
    for (SearchRegion region : regions) {
      Extent last =
          extents.isEmpty() ? new Extent(-GAP - 1, 0) : extents.remove(extents.size() - 1);
      long end = region.offset() + region.length();
      if (region.offset() >= last.offset() && region.offset() <= last.end() + GAP) {
        extents.add(new Extent(last.offset(), Math.max(end, last.end()) - last.offset()));
      } else {
        if (last.offset() >= 0) {
          extents.add(last);
        }
        extents.add(new Extent(region.offset(), region.length()));
      }
    }
  }

  /** What of the message has to be read. */
  public List<Extent> extents() {
    return List.copyOf(extents);
  }

  /** How much that is, in bytes. */
  public long size() {
    return extents.stream().mapToLong(Extent::length).sum();
  }

  /**
   * Tells all texts.
   *
   * @param read the bytes of each extent
   */
  public void extract(List<byte[]> read, Listener to) {
    for (SearchRegion region : regions) {
      int in = 0;
      while (!extents.get(in).holds(region)) {
        in++;
      }
      byte[] bytes = read.get(in);
      int from = (int) Math.min(bytes.length, region.offset() - extents.get(in).offset());
      int end = (int) Math.min(bytes.length, from + region.length());
      extract(region, Arrays.copyOfRange(bytes, from, end), to);
    }
  }

  private static void extract(SearchRegion region, byte[] bytes, Listener to) {
    if (region.kind() == SearchRegion.Kind.TEXT) {
      Map<View, String> views =
          new TextViewReader(region.part(), EnumSet.allOf(View.class)).readLast(bytes);
      to.body(views.get(View.SOURCE));
      to.body(views.get(View.RENDERED));
      to.visibleBody(views.get(View.VISIBLE));
      return;
    }
    boolean isOfBody = region.kind() == SearchRegion.Kind.EMBEDDED_HEADER;
    HeaderFieldReader fields =
        new HeaderFieldReader(
            (name, octets) -> {
              String field = CaseFolder.fold(name + ": " + EncodedWords.decode(octets));
              if (isOfBody) {
                to.body(field);
                to.visibleBody(AccentFolder.foldCaseFolded(field));
              } else {
                to.header(field);
              }
            });
    fields.offer(bytes);
    fields.finish();
  }
}
