package dev.staffetta.imap.search;

import dev.staffetta.mime.BodyPart;
import dev.staffetta.mime.HtmlTextExtractor;
import dev.staffetta.mime.TextDecoder;
import java.util.EnumMap;
import java.util.Map;
import java.util.Set;

/**
 * Decodes a text part, chunk by chunk, into the folded forms in which it is searched. Used by one
 * thread, for one part.
 */
final class TextViewReader {
  /** A form of the text. */
  enum View {
    /** As it was sent, markup included; folded by {@link CaseFolder}. */
    SOURCE,
    /** The text of HTML, folded by {@link CaseFolder}; empty for other types. */
    RENDERED,
    /** What the user sees, folded by {@link AccentFolder}. */
    VISIBLE
  }

  private final Set<View> views;
  private final TextDecoder decoder;
  private final boolean isHtml;
  private final HtmlTextExtractor html = new HtmlTextExtractor();
  private boolean isAfterSpace;

  /**
   * @param views the forms to produce
   */
  TextViewReader(BodyPart part, Set<View> views) {
    this.views = views;
    this.decoder = TextDecoder.of(part);
    this.isHtml = part.type().is("text", "html");
  }

  /** The text that the next bytes of the part's body complete. */
  Map<View, String> read(byte[] bytes) {
    return views(decoder.decode(bytes, 0, bytes.length), false);
  }

  /** The same for the last bytes, which may be none. */
  Map<View, String> readLast(byte[] bytes) {
    return views(decoder.decode(bytes, 0, bytes.length) + decoder.finish(), true);
  }

  private Map<View, String> views(String text, boolean isLast) {
    String source = !isHtml || views.contains(View.SOURCE) ? CaseFolder.fold(text) : "";
    String rendered =
        isHtml ? CaseFolder.fold(html.extract(text) + (isLast ? html.finish() : "")) : "";
    Map<View, String> read = new EnumMap<>(View.class);
    for (View view : views) {
      read.put(
          view,
          switch (view) {
            case SOURCE -> source;
            case RENDERED -> rendered;
            case VISIBLE -> visible(isHtml ? rendered : source);
          });
    }
    return read;
  }

  /** White space is collapsed across chunks too. */
  private String visible(String caseFolded) {
    String folded = AccentFolder.foldCaseFolded(caseFolded);
    int start = isAfterSpace && folded.startsWith(" ") ? 1 : 0;
    isAfterSpace = folded.isEmpty() ? isAfterSpace : folded.endsWith(" ");
    return folded.substring(start);
  }
}
