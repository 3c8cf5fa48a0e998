package dev.staffetta.spam;

import dev.staffetta.mime.EncodedWords;
import dev.staffetta.spam.SpamFeature.Kind;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Extracts features from a header: about the mail client that wrote it, the subject, and the
 * relaying servers. The user's own servers appear in every message and so carry no information.
 */
final class HeaderFeatureExtractor {
  /** Fields that some programs write, and others do not. */
  private static final Set<String> PRESENCE_FIELDS =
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
  private static final Set<String> TOKENIZED_FIELDS =
      Set.of("content-type", "list-id", "organization", "user-agent", "x-mailer", "x-newsreader");

  /** Fields that every program writes in a way of its own. */
  private static final Set<String> FORMAT_FIELDS =
      Set.of("date", "from", "message-id", "reply-to", "to");

  private static final int MAX_VALUE_LENGTH = 500;

  /** How an encoded word begins (RFC 2047, and RFC 2231 for a language behind the charset). */
  private static final Pattern ENCODED =
      Pattern.compile("=\\?([^?*\\s]{1,40})(?:\\*[^?\\s]*)?\\?[BbQq]\\?");

  private final SpamFeatureSet features;

  /** Of these the first of a name counts, so that no crowd of them hides the text. */
  private final Set<String> seen = new HashSet<>();

  private final ReceivedFeatureExtractor route;

  HeaderFeatureExtractor(SpamFeatureSet features) {
    this.features = features;
    this.route = new ReceivedFeatureExtractor(features);
  }

  /** Whether a field of this name may still tell anything. */
  boolean wants(String name) {
    return name.equals("received") ? route.wantsMore() : isLookedAt(name);
  }

  private static boolean isLookedAt(String name) {
    return name.equals("subject")
        || PRESENCE_FIELDS.contains(name)
        || TOKENIZED_FIELDS.contains(name)
        || FORMAT_FIELDS.contains(name);
  }

  /** Takes a field: its name, lower-case, and its value, unfolded, a char an octet. */
  void field(String name, String value) {
    if (name.equals("received")) {
      route.received(beginning(value));
    }
    if (!isLookedAt(name) || !seen.add(name)) {
      return;
    }
    String beginning = beginning(value);
    if (name.equals("subject")) {
      words(Kind.SUBJECT, "", EncodedWords.decode(beginning));
    }
    if (name.equals("subject") || name.equals("from")) {
      charsets(beginning);
    }
    if (PRESENCE_FIELDS.contains(name)) {
      features.add(new SpamFeature(Kind.FORM, "a field " + name));
    }
    if (TOKENIZED_FIELDS.contains(name)) {
      words(Kind.FORM, name + " ", beginning);
    }
    if (FORMAT_FIELDS.contains(name)) {
      features.add(SpamFeature.of(Kind.FORM, name + " like " + shape(beginning)));
    }
  }

  /** In what its people write: texts often do not say it, or say something else. */
  private void charsets(String value) {
    Matcher encoded = ENCODED.matcher(value);
    while (encoded.find()) {
      features.add(SpamFeature.of(Kind.FORM, "charset " + encoded.group(1)));
    }
  }

  private static String beginning(String value) {
    return value.length() <= MAX_VALUE_LENGTH ? value : value.substring(0, MAX_VALUE_LENGTH);
  }

  /** Words of a text, each with something before it. */
  void words(Kind kind, String prefix, String text) {
    WordTokenizer reader =
        new WordTokenizer(
            (letters, length) ->
                features.add(SpamFeature.of(kind, prefix + new String(letters, 0, length))));
    reader.accept(text);
    reader.end();
  }

  /** {@code <a.9@x>} for {@code <id.123@ab12>}: each run of letters, digits or both as one. */
  private static String shape(String value) {
    StringBuilder shape = new StringBuilder();
    int at = 0;
    while (at < value.length() && shape.length() < SpamFeature.MAX_TEXT_LENGTH) {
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
