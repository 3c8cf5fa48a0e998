package dev.staffetta.spam;

import com.google.common.base.CharMatcher;
import dev.staffetta.config.Unicode;

/**
 * A property of a message that other messages may share, used to classify it.
 *
 * @param text of at most {@link #MAX_TEXT_LENGTH} characters, none of them a control
 */
public record SpamFeature(Kind kind, String text) {
  static final int MAX_TEXT_LENGTH = 60;

  private static final CharMatcher CONTROLS = CharMatcher.javaIsoControl();
  private static final int FIRST_HASH = 0x811c9dc5;

  /** What it is. Models know features by their tags: none may ever change, or be used again. */
  public enum Kind {
    WORD('w', "the word '%s'"),
    PHRASE('p', "the words '%s'"),
    SUBJECT('s', "'%s' in the subject"),
    HIDDEN('h', "the hidden word '%s'"),
    LINK('l', "a link to %s"),
    SENDER('a', "the sender %s"),
    NAME('m', "'%s' in the sender's name"),
    VERIFIED('v', "the verified domain %s"),
    NETWORK('n', "the network %s"),
    ROUTE('r', "%s on its way"),
    FORM('f', "its form: %s");

    private final char tag;
    private final String words;

    Kind(char tag, String words) {
      this.tag = tag;
      this.words = words;
    }
  }

  /** Of any text: letter case, length and controls do not matter. */
  static SpamFeature of(Kind kind, String text) {
    String shown = text.length() <= MAX_TEXT_LENGTH ? text : text.substring(0, MAX_TEXT_LENGTH);
    if (CONTROLS.matchesAnyOf(shown)) {
      shown = shown.replaceAll("\\p{Cntrl}", " ");
    }
    return new SpamFeature(kind, Unicode.toLowerCase(shown));
  }

  /** The number that models know it by; few of those that a model has are alike. */
  int key() {
    return key(kind, text.toCharArray(), 0, text.length());
  }

  /** That of one whose text stands among these characters: FNV-1a. */
  static int key(Kind kind, char[] text, int from, int to) {
    int hash = FIRST_HASH ^ kind.tag;
    for (int i = from; i < to; i++) {
      hash = (hash ^ text[i]) * 0x01000193;
    }
    return spread(hash);
  }

  private static int spread(int hashed) {
    // What the last characters changed is in the low bits only; this spreads it.
    int hash = (hashed ^ hashed >>> 16) * 0x85ebca6b;
    hash = (hash ^ hash >>> 13) * 0xc2b2ae35;
    return hash ^ hash >>> 16;
  }

  /** For people. */
  public String describe() {
    return kind.words.replace("%s", text);
  }
}
