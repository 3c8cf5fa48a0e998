package dev.staffetta.mime;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jsoup.Jsoup;
import org.jsoup.nodes.Element;

/**
 * Extracts the first words of a message as the user sees them: without markup, without quoted text
 * unless there is nothing else, and with white space collapsed. Reads the start of a text part. Not
 * thread-safe; single use.
 */
public final class PreviewExtractor {
  /** Enough of plain text, even below a long quotation. */
  private static final int PLAIN_IN_BYTES = 16 * 1024;

  /**
   * HTML of newsletters begins with tens of kilobytes about its looks. Twice as much that is made
   * to be hard to read takes four times as long.
   */
  private static final int HTML_IN_BYTES = 64 * 1024;

  private static final int MAX_CANDIDATES = 4;

  private static final int COMBINING_GRAPHEME_JOINER = 0x34f;

  private static final String QUOTATIONS = "blockquote, .gmail_quote";

  private final BodyPart part;
  private final TextDecoder decoder;
  private final StringBuilder text = new StringBuilder();

  /** Of a part that {@link #textOf} found. */
  public PreviewExtractor(BodyPart part) {
    this.part = part;
    this.decoder = TextDecoder.of(part);
  }

  /**
   * The part of a message that is read first: a text that is no attachment; where there is a
   * choice, not the HTML. Empty: there is none, as in encrypted mail.
   */
  public static Optional<BodyPart> textOf(BodyPart message) {
    List<BodyPart> texts = candidates(message);
    // Without reading it, a text of two octets cannot be told from an empty line.
    return texts.stream()
        .filter(text -> text.bodySize() > "\r\n".length())
        .findFirst()
        .or(() -> texts.stream().findFirst());
  }

  /** The first few parts that may give a preview, in the order in which to try them. */
  public static List<BodyPart> candidates(BodyPart message) {
    if (!(message.contained() instanceof BodyPart.Parts multipart)) {
      return isText(message) ? List.of(message) : List.of();
    }
    List<BodyPart> texts = new ArrayList<>();
    multipart.parts().forEach(part -> texts.addAll(candidates(part)));
    if (message.type().is("multipart", "alternative")) {
      texts.sort(Comparator.comparing(PreviewExtractor::isHtml));
    }
    return List.copyOf(texts.subList(0, Math.min(texts.size(), MAX_CANDIDATES)));
  }

  private static boolean isText(BodyPart part) {
    return (part.type().is("text", "plain") || isHtml(part))
        && part.disposition().filter(shown -> shown.type().equals("attachment")).isEmpty()
        && part.bodySize() > 0
        && TransferDecoder.isKnown(part.encoding());
  }

  private static boolean isHtml(BodyPart part) {
    return part.type().is("text", "html");
  }

  /** How much of the part's body is wanted, from its start. */
  public static long bytesNeeded(BodyPart part) {
    return Math.min(part.bodySize(), isHtml(part) ? HTML_IN_BYTES : PLAIN_IN_BYTES);
  }

  /** Takes the next bytes of the part's body. */
  public void offer(byte[] bytes) {
    text.append(decoder.decode(bytes, 0, bytes.length));
  }

  /**
   * All that is wanted was offered.
   *
   * @param maxCharacters of Unicode
   */
  public String finish(int maxCharacters) {
    if (bytesNeeded(part) == part.bodySize()) {
      text.append(decoder.finish()); // Otherwise it is a character that was cut.
    }
    String shown = isHtml(part) ? ofHtml(text.toString()) : ofPlain(text.toString());
    return shown.codePointCount(0, shown.length()) <= maxCharacters
        ? shown
        : shown.substring(0, shown.offsetByCodePoints(0, maxCharacters)).stripTrailing();
  }

  private static String ofHtml(String html) {
    // The parser shows a tag of which only this is there.
    Element body = Jsoup.parse(html.replaceFirst("</?$", "")).body();
    String whole = words(body.text());
    body.select(QUOTATIONS).remove();
    String own = words(body.text());
    return own.isEmpty() ? whole : own;
  }

  private static String ofPlain(String plain) {
    Predicate<String> isQuoted = line -> line.startsWith(">");
    String own = words(String.join(" ", plain.lines().filter(isQuoted.negate()).toList()));
    return own.isEmpty() ? words(plain.replaceAll("(?m)^[> ]+", "")) : own;
  }

  /**
   * With one space for whatever stands between words. Newsletters fill up their first line with
   * blanks and characters that nobody sees; those within a word, or an emoji, belong to it.
   */
  private static String words(String text) {
    StringBuilder words = new StringBuilder();
    StringBuilder unseen = new StringBuilder();
    boolean isBlank = true;
    for (int c : text.codePoints().toArray()) {
      if (Character.isSpaceChar(c) || Character.isISOControl(c)) {
        isBlank = true;
      } else if (Character.getType(c) == Character.FORMAT || c == COMBINING_GRAPHEME_JOINER) {
        unseen.appendCodePoint(c);
      } else {
        if (!isBlank) {
          words.append(unseen);
        } else if (!words.isEmpty()) {
          words.append(' ');
        }
        words.appendCodePoint(c);
        unseen.setLength(0);
        isBlank = false;
      }
    }
    return words.toString();
  }
}
