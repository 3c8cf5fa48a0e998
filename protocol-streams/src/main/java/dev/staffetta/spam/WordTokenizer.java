package dev.staffetta.spam;

import com.google.common.base.Ascii;
import java.text.Normalizer;
import java.util.Locale;

/**
 * Splits streamed text into words. Look-alike characters count as the letter they resemble, and
 * invisible characters are ignored. Scripts written without spaces are split into character pairs.
 * Not thread-safe; one instance per text.
 */
final class WordTokenizer {
  /** Told of each word, lower-case, in order. */
  interface Listener {
    /** The word is at the start of these letters, which are not to be kept. */
    void word(char[] letters, int length);
  }

  /** What is longer is no word of a language; its beginning would tell nothing. */
  private static final int MAX_WORD_LENGTH = 40;

  private static final int MIN_WORD_LENGTH = 2;

  private final Listener listener;

  /** With room for a joint behind the longest. */
  private final char[] word = new char[MAX_WORD_LENGTH + 1];

  private int length;
  private boolean isAscii = true;
  private boolean isTooLong;

  /** A sign that belongs to the word if a letter follows; 0: none. */
  private char joint;

  /** The character before, of a script without spaces; 0: none. */
  private char ideograph;

  WordTokenizer(Listener listener) {
    this.listener = listener;
  }

  void accept(String text) {
    accept(text, 0, text.length());
  }

  void accept(String text, int from, int to) {
    for (int i = from; i < to; i++) {
      accept(text.charAt(i));
    }
  }

  void accept(char c) {
    if (((c >= 'a' && c <= 'z') || (c >= '0' && c <= '9'))
        && joint == 0
        && length < MAX_WORD_LENGTH) {
      // Most of any text.
      word[length++] = c;
      ideograph = 0;
    } else {
      acceptOther(c);
    }
  }

  private void acceptOther(char c) {
    if (c < 0x80 ? isAsciiWordChar(c) : Character.isLetterOrDigit(c) || Character.isSurrogate(c)) {
      letter(c);
    } else if (c >= 0x80 && isInvisible(c)) {
      return;
    } else if (length > 0 && joint == 0 && (c == '\'' || c == '.' || c == '-' || c == '_')) {
      joint = c;
    } else {
      end();
      if (c == '$') {
        word[length++] = c;
      }
    }
  }

  private static boolean isAsciiWordChar(char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
  }

  /** Soft hyphens, joiners, marks of direction, accents on their own. */
  private static boolean isInvisible(char c) {
    int type = Character.getType(c);
    return type == Character.FORMAT || type == Character.NON_SPACING_MARK;
  }

  private void letter(char c) {
    if (c >= 0x0e00 && hasNoSpaces(c)) {
      char before = ideograph;
      end();
      ideograph = c;
      if (before != 0) {
        listener.word(new char[] {before, c}, 2);
      }
      return;
    }
    ideograph = 0;
    if (joint != 0 && length <= MAX_WORD_LENGTH) {
      word[length++] = joint;
    }
    joint = 0;
    if (length >= MAX_WORD_LENGTH) {
      isTooLong = true;
      return;
    }
    isAscii &= c < 0x80;
    word[length++] = c;
  }

  private static boolean hasNoSpaces(char c) {
    return Character.isIdeographic(c)
        || (c >= 0x3040 && c <= 0x30ff)
        || (c >= 0x0e00 && c <= 0x0eff)
        || (c >= 0x1000 && c <= 0x109f)
        || (c >= 0x1780 && c <= 0x17ff);
  }

  private void tell() {
    if (isAscii) {
      for (int i = 0; i < length; i++) {
        word[i] = Ascii.toLowerCase(word[i]);
      }
      listener.word(word, length);
    } else {
      String plain = Normalizer.normalize(new String(word, 0, length), Normalizer.Form.NFKC);
      char[] letters = plain.toLowerCase(Locale.ROOT).toCharArray();
      listener.word(letters, letters.length);
    }
  }

  /** The text has ended, or a word in it. */
  void end() {
    if (length >= MIN_WORD_LENGTH && !isTooLong) {
      tell();
    }
    length = 0;
    isAscii = true;
    isTooLong = false;
    joint = 0;
    ideograph = 0;
  }
}
