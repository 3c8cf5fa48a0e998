package dev.staffetta.mime;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Scans the value of a structured field for tokens, quoted strings, comments and parameters (RFC
 * 2045 5.1, RFC 5322 3.2). Never backtracks, so any value takes linear time: an unclosed construct
 * extends to the end. Not thread-safe.
 */
final class StructuredFieldScanner {
  /** What ends the name of a parameter (RFC 2045 5.1, tspecials). */
  private static final String NO_NAME = "()<>@,;:\\\"/[]?=";

  /** Those that mail programs write, by which one is known where no semicolon stands before it. */
  private static final Set<String> PARAMETERS =
      Set.of(
          "access-type",
          "boundary",
          "charset",
          "creation-date",
          "delsp",
          "filename",
          "format",
          "method",
          "micalg",
          "modification-date",
          "name",
          "protocol",
          "read-date",
          "report-type",
          "size",
          "smime-type",
          "start",
          "start-info",
          "type",
          "x-apple-part-url",
          "x-unix-mode");

  private final String text;
  private int at;

  StructuredFieldScanner(String text) {
    this.text = text;
  }

  boolean atEnd() {
    return at >= text.length();
  }

  /** The next char, which stays; only when not {@link #atEnd}. */
  char peek() {
    return text.charAt(at);
  }

  /** The next char. */
  char next() {
    return text.charAt(at++);
  }

  /** Whether the next char is this one, which is taken then. */
  boolean take(char wanted) {
    if (!atEnd() && peek() == wanted) {
      at++;
      return true;
    }
    return false;
  }

  static boolean isSpace(char c) {
    return c == ' ' || c == '\t' || c == '\r' || c == '\n';
  }

  /** Skips white space and comments (RFC 5322 3.2.2, CFWS). */
  void skipSpaceAndComments() {
    while (!atEnd()) {
      if (isSpace(peek())) {
        at++;
      } else if (peek() == '(') {
        comment();
      } else {
        return;
      }
    }
  }

  /** Takes a comment, whose parenthesis is next: its text without backslashes. */
  String comment() {
    StringBuilder content = new StringBuilder();
    int depth = 0;
    while (!atEnd()) {
      char c = next();
      if (c == '\\' && !atEnd()) {
        content.append(next());
        continue;
      }
      if (c == '(' && depth++ == 0) {
        continue;
      }
      if (c == ')' && --depth == 0) {
        break;
      }
      content.append(c);
    }
    return content.toString();
  }

  /** Takes a quoted string, whose quote is next: its text without quotes and backslashes. */
  String quotedString() {
    StringBuilder content = new StringBuilder();
    at++;
    while (!atEnd()) {
      char c = next();
      if (c == '"') {
        break;
      }
      content.append(c == '\\' && !atEnd() ? next() : c);
    }
    return content.toString();
  }

  /** Takes a domain-literal, whose bracket is next, with its brackets (RFC 5322 3.4.1). */
  String domainLiteral() {
    StringBuilder content = new StringBuilder();
    while (!atEnd()) {
      char c = next();
      if (!isSpace(c)) {
        content.append(c);
      }
      if (c == ']') {
        break;
      }
    }
    return content.toString();
  }

  /** Takes an encoded word (RFC 2047 2) with no space in it, whatever specials; or nothing. */
  String encodedWord() {
    int start = at;
    int end = EncodedWords.endOfWord(text, at);
    if (end < 0) {
      return "";
    }
    for (int i = start; i < end; i++) {
      if (isSpace(text.charAt(i))) {
        return "";
      }
    }
    at = end;
    return text.substring(start, end);
  }

  /** Takes what comes before white space and any of these chars. May be empty. */
  String until(String ends) {
    int start = at;
    while (!atEnd() && !isSpace(peek()) && ends.indexOf(peek()) < 0) {
      at++;
    }
    return text.substring(start, at);
  }

  /** Takes {@code ; name=value ...} to the end, and whatever else stands between. */
  List<MimeParameter> parameters(int most) {
    List<MimeParameter> parameters = new ArrayList<>();
    while (!atEnd() && parameters.size() < most) {
      skipSpaceAndComments();
      if (atEnd()) {
        break;
      }
      if (peek() == '"') {
        quotedString();
        continue;
      }
      String name = until(";=(\"").toLowerCase(Locale.ROOT);
      skipSpaceAndComments();
      if (!take('=')) {
        take(';');
        continue;
      }
      String value = parameterValue(isFileName(name));
      if (!name.isEmpty()) {
        parameters.add(new MimeParameter(name, value));
      }
    }
    return parameters;
  }

  /** In names of files people write anything; elsewhere brackets are comments. */
  private static boolean isFileName(String parameter) {
    String name = withoutAsterisk(parameter);
    return name.equals("filename") || name.equals("name");
  }

  private static String withoutAsterisk(String parameter) {
    int asterisk = parameter.indexOf('*');
    return asterisk < 0 ? parameter : parameter.substring(0, asterisk);
  }

  /**
   * Takes a value. Many programs forget the quotes that RFC 2045 5.1 wants around spaces and
   * specials: so one without them goes on to where the next parameter begins.
   */
  private String parameterValue(boolean isFileName) {
    if (isFileName) {
      skipSpace();
    } else {
      skipSpaceAndComments();
    }
    if (atEnd() || peek() != '"') {
      return unquotedValue(isFileName);
    }
    String value = quotedString();
    boolean isWhole = atEnd() || isSpace(peek()) || peek() == ';' || peek() == '(';
    return isWhole ? value : value + unquotedValue(isFileName);
  }

  private void skipSpace() {
    while (!atEnd() && isSpace(peek())) {
      at++;
    }
  }

  private String unquotedValue(boolean isFileName) {
    StringBuilder value = new StringBuilder();
    while (!atEnd()) {
      String encoded = encodedWord();
      if (!encoded.isEmpty()) {
        value.append(encoded);
      } else if (isSpace(peek())) {
        skipSpace();
        if (isKnownParameterNext()) {
          break;
        }
        if (!isFileName && !atEnd() && peek() == '(') {
          comment();
        }
        value.append(' ');
      } else if (peek() == ';' && (!isFileName || isParameterAfterSemicolon())) {
        break;
      } else {
        value.append(next());
      }
    }
    return value.toString().strip();
  }

  /** Whether, after a semicolon that somebody forgot, the name of a parameter is next. */
  private boolean isKnownParameterNext() {
    int end = endOfName(at);
    return end > at
        && end < text.length()
        && text.charAt(end) == '='
        && PARAMETERS.contains(withoutAsterisk(text.substring(at, end).toLowerCase(Locale.ROOT)));
  }

  /** Whether the semicolon that is next ends a value, and is no part of it. */
  private boolean isParameterAfterSemicolon() {
    int start = afterSpace(at + 1);
    int end = endOfName(start);
    int equals = afterSpace(end);
    return start == text.length()
        || text.charAt(start) == ';'
        || text.charAt(start) == '('
        || (end > start && equals < text.length() && text.charAt(equals) == '=');
  }

  private int afterSpace(int from) {
    int to = from;
    while (to < text.length() && isSpace(text.charAt(to))) {
      to++;
    }
    return to;
  }

  private int endOfName(int from) {
    int to = from;
    while (to < text.length()
        && !isSpace(text.charAt(to))
        && NO_NAME.indexOf(text.charAt(to)) < 0) {
      to++;
    }
    return to;
  }
}
