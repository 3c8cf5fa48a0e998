package dev.staffetta.jmap.mail;

import dev.staffetta.config.Unicode;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Highlights search words in a text (RFC 8621 5). The result is HTML in which the text itself is
 * escaped.
 */
final class SnippetHighlighter {
  private static final int MAX_OCTETS = 255;

  /** Of the text around the first word. */
  private static final int CONTEXT_BEFORE = 40;

  private static final int EXCERPT_LENGTH = 160;

  /** Of all words that are marked: each is tried at every position of the text. */
  private static final int MAX_LENGTH_OF_WORDS = 1024;

  private final Pattern words;

  /**
   * @param words at least one
   */
  SnippetHighlighter(List<String> words) {
    this.words =
        Pattern.compile(
            words.stream().map(Pattern::quote).collect(Collectors.joining("|")),
            Pattern.CASE_INSENSITIVE | Pattern.UNICODE_CASE);
  }

  /** The whole text with its words marked; empty: it has none of them. */
  Optional<String> highlightAll(String text) {
    return words.matcher(text).find() ? Optional.of(marked(text)) : Optional.empty();
  }

  /** The part of a text around the first word; empty: it has none of them. */
  Optional<String> highlightExcerpt(String text) {
    Matcher first = words.matcher(text);
    if (!first.find()) {
      return Optional.empty();
    }
    int from = Math.max(0, first.start() - CONTEXT_BEFORE);
    while (from > 0 && from < first.start() && !Character.isWhitespace(text.charAt(from - 1))) {
      from++;
    }
    for (int length = EXCERPT_LENGTH; ; length = length * 3 / 4) {
      int until =
          Math.min(text.length(), Math.max(from + length, Math.min(first.end(), from + length)));
      if (until < text.length() && Character.isLowSurrogate(text.charAt(until))) {
        until--;
      }
      String shown =
          (from > 0 ? "…" : "")
              + marked(text.substring(from, until))
              + (until < text.length() ? "…" : "");
      if (shown.getBytes(java.nio.charset.StandardCharsets.UTF_8).length <= MAX_OCTETS) {
        return Optional.of(shown);
      }
    }
  }

  private String marked(String text) {
    StringBuilder html = new StringBuilder();
    Matcher matcher = words.matcher(text);
    int at = 0;
    while (matcher.find()) {
      html.append(escaped(text.substring(at, matcher.start())))
          .append("<mark>")
          .append(escaped(matcher.group()))
          .append("</mark>");
      at = matcher.end();
    }
    return html.append(escaped(text.substring(at))).toString();
  }

  private static String escaped(String text) {
    return text.replace("&", "&amp;")
        .replace("<", "&lt;")
        .replace(">", "&gt;")
        .replace("\"", "&quot;");
  }

  /** Whether there are words that can be shown at all. */
  static List<String> highlightableWords(List<String> words) {
    AtomicInteger length = new AtomicInteger();
    return words.stream()
        .filter(word -> !word.isBlank())
        .map(w -> Unicode.toLowerCase(w))
        .distinct()
        .takeWhile(word -> length.addAndGet(word.length()) <= MAX_LENGTH_OF_WORDS)
        .toList();
  }
}
