package dev.staffetta.junk;

import dev.staffetta.junk.Feature.Kind;
import dev.staffetta.mime.EncodedWords;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds out what a header tells of the program that wrote it, of the subject, and of the servers on
 * the way. The reader's own are in all mails, and so tell nothing.
 */
final class HeaderFeatures {
  /** Fields that some programs write, and others do not. */
  private static final Set<String> TELLING =
      Set.of(
          "cc",
          "date",
          "errors-to",
          "importance",
          "in-reply-to",
          "list-id",
          "list-post",
          "list-unsubscribe",
          "message-id",
          "mime-version",
          "organization",
          "precedence",
          "references",
          "reply-to",
          "sender",
          "to",
          "x-msmail-priority",
          "x-priority");

  /** Fields whose words tell something. */
  private static final Set<String> WORDY =
      Set.of("content-type", "list-id", "organization", "user-agent", "x-mailer", "x-newsreader");

  /** Fields that every program writes in a way of its own. */
  private static final Set<String> SHAPED = Set.of("date", "from", "message-id", "reply-to", "to");

  private static final int LONGEST_VALUE = 500;

  /** Fields of servers on the way that are looked at. */
  private static final int MOST_SERVERS = 10;

  /** What servers write of clients whose names are not true. */
  private static final Set<String> DOUBTS = Set.of("forged", "unknown", "unverified");

  /** How an encoded word begins (RFC 2047, and RFC 2231 for a language behind the charset). */
  private static final Pattern ENCODED =
      Pattern.compile("=\\?([^?*\\s]{1,40})(?:\\*[^?\\s]*)?\\?[BbQq]\\?");

  private final Features features;

  /** Of these the first of a name counts, so that no crowd of them hides the text. */
  private final Set<String> seen = new HashSet<>();

  private int servers;

  HeaderFeatures(Features features) {
    this.features = features;
  }

  /** Whether a field of this name may still tell anything. */
  boolean wants(String name) {
    return name.equals("received") ? servers < MOST_SERVERS : isLookedAt(name);
  }

  private static boolean isLookedAt(String name) {
    return name.equals("subject")
        || TELLING.contains(name)
        || WORDY.contains(name)
        || SHAPED.contains(name);
  }

  /** Takes a field: its name, lower-case, and its value, unfolded, a char an octet. */
  void field(String name, String value) {
    if (name.equals("received") && servers < MOST_SERVERS) {
      servers++;
      route(value);
    }
    if (!isLookedAt(name) || !seen.add(name)) {
      return;
    }
    String beginning = value.length() <= LONGEST_VALUE ? value : value.substring(0, LONGEST_VALUE);
    if (name.equals("subject")) {
      words(Kind.SUBJECT, "", EncodedWords.decode(beginning));
    }
    if (name.equals("subject") || name.equals("from")) {
      charsets(beginning);
    }
    if (TELLING.contains(name)) {
      features.add(new Feature(Kind.FORM, "a field " + name));
    }
    if (WORDY.contains(name)) {
      words(Kind.FORM, name + " ", beginning);
    }
    if (SHAPED.contains(name)) {
      features.add(Feature.of(Kind.FORM, name + " like " + shape(beginning)));
    }
  }

  /** In what its people write: texts often do not say it, or say something else. */
  private void charsets(String value) {
    Matcher encoded = ENCODED.matcher(value);
    while (encoded.find()) {
      features.add(Feature.of(Kind.FORM, "charset " + encoded.group(1)));
    }
  }

  /** Names and addresses of a Received field, with the domains and networks that they are in. */
  private void route(String value) {
    WordReader reader =
        new WordReader(
            word -> {
              int dot = word.lastIndexOf('.');
              if (dot > 0) {
                boolean isAddress = Character.isDigit(word.charAt(dot + 1));
                features.add(Feature.of(Kind.ROUTE, word));
                features.add(
                    Feature.of(
                        Kind.ROUTE,
                        isAddress
                            ? word.substring(0, dot)
                            : word.substring(word.lastIndexOf('.', dot - 1) + 1)));
              } else if (DOUBTS.contains(word)) {
                features.add(Feature.of(Kind.ROUTE, word));
              }
            });
    String text = value.length() <= LONGEST_VALUE ? value : value.substring(0, LONGEST_VALUE);
    String lower = text.toLowerCase(Locale.ROOT);
    if (DOUBTS.stream().anyMatch(lower::contains)) {
      reader.accept(text);
      reader.end();
      return;
    }
    // Most of such a field is protocols, ids and the date: only what has a dot is read.
    for (int dot = text.indexOf('.'); dot >= 0; ) {
      int space = text.indexOf(' ', dot);
      int end = space < 0 ? text.length() : space;
      reader.accept(text.substring(text.lastIndexOf(' ', dot) + 1, end));
      reader.end();
      dot = text.indexOf('.', end);
    }
  }

  /** Words of a text, each with something before it. */
  void words(Kind kind, String prefix, String text) {
    WordReader reader = new WordReader(word -> features.add(Feature.of(kind, prefix + word)));
    reader.accept(text);
    reader.end();
  }

  /** {@code <a.9@x>} for {@code <id.123@ab12>}: each run of letters, digits or both as one. */
  private static String shape(String value) {
    StringBuilder shape = new StringBuilder();
    int at = 0;
    while (at < value.length() && shape.length() < Feature.LONGEST) {
      boolean hasLetters = false;
      boolean hasDigits = false;
      int end = at;
      while (end < value.length() && isAsciiWordChar(value.charAt(end))) {
        boolean isDigit = value.charAt(end) <= '9';
        hasDigits |= isDigit;
        hasLetters |= !isDigit;
        end++;
      }
      if (end == at) {
        shape.append(value.charAt(at));
        at++;
      } else {
        shape.append(hasLetters && hasDigits ? 'x' : hasDigits ? '9' : 'a');
        at = end;
      }
    }
    return shape.toString();
  }

  private static boolean isAsciiWordChar(char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
  }
}
