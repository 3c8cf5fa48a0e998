package dev.staffetta.spam;

import dev.staffetta.config.Unicode;
import dev.staffetta.spam.SpamFeature.Kind;

/** Extracts words, word pairs, links and style attributes from displayed text. Not thread-safe. */
final class TextFeatureExtractor implements HtmlTokenizer.Listener {
  /** An attribute that says how something looks is short. */
  private static final int MAX_STYLE_ATTRIBUTE_LENGTH = 20;

  /** Attributes that are looked at, so that no crowd of them hides the text. */
  private static final int MAX_STYLE_ATTRIBUTES = 2000;

  /** So many words tell what a text is written in. */
  private static final int ENOUGH_WORDS = 5;

  private final SpamFeatureSet features;
  private final WordTokenizer words = new WordTokenizer(this::word);
  private final WordTokenizer hiddenWords;

  /** The word before and a space, with room for the next behind them. */
  private final char[] phrase = new char[SpamFeature.MAX_TEXT_LENGTH];

  /** Where the next begins there; 0: there was none before, or one that is too long. */
  private int second;

  private int looks;

  /** Of the text so far, and how many of them are not of a to z alone. */
  private int wordCount;

  private int otherWords;

  TextFeatureExtractor(SpamFeatureSet features) {
    this.features = features;
    this.hiddenWords =
        new WordTokenizer((letters, length) -> features.add(Kind.HIDDEN, letters, 0, length));
  }

  private void word(char[] letters, int length) {
    wordCount++;
    otherWords += isAscii(letters, length) ? 0 : 1;
    features.add(Kind.WORD, letters, 0, length);
    if (second > 0 && second + length <= phrase.length) {
      System.arraycopy(letters, 0, phrase, second, length);
      features.add(Kind.PHRASE, phrase, 0, second + length);
    }
    second = length < phrase.length ? length + 1 : 0;
    if (second > 0) {
      System.arraycopy(letters, 0, phrase, 0, length);
      phrase[length] = ' ';
    }
  }

  private static boolean isAscii(char[] letters, int length) {
    int all = 0;
    for (int i = 0; i < length; i++) {
      all |= letters[i];
    }
    return all < 0x80;
  }

  void text(String text) {
    words.accept(text);
  }

  @Override
  public void text(char c, boolean isHidden) {
    if (isHidden) {
      hiddenWords.accept(c);
    } else {
      hiddenWords.end();
      words.accept(c);
    }
  }

  /** Where a link or a picture leads, and how the element looks. */
  @Override
  public void begin(HtmlTag tag) {
    tag.attribute("href").ifPresent(this::link);
    tag.attribute("src").ifPresent(this::link);
    tag.attributes()
        .forEach(
            (name, value) -> {
              if (value.length() < MAX_STYLE_ATTRIBUTE_LENGTH
                  && value.indexOf('/') < 0
                  && looks < MAX_STYLE_ATTRIBUTES) {
                looks++;
                features.add(SpamFeature.of(Kind.FORM, tag.name() + " " + name + "=" + value));
              }
            });
  }

  /** The host of an address, and the domain that it is probably in. */
  private void link(String address) {
    int scheme = address.indexOf("://");
    if (scheme < 0) {
      return;
    }
    int end = scheme + 3;
    while (end < address.length() && "/?#\\".indexOf(address.charAt(end)) < 0) {
      end++;
    }
    String authority = Unicode.toLowerCase(address.substring(scheme + 3, end));
    String host = authority.substring(authority.lastIndexOf('@') + 1).replaceFirst(":\\d*$", "");
    features.add(SpamFeature.of(Kind.LINK, host));
    int dot = host.lastIndexOf('.', host.lastIndexOf('.') - 1);
    if (dot >= 0) {
      features.add(SpamFeature.of(Kind.LINK, host.substring(dot + 1)));
    }
  }

  /** The text has ended; another may follow. */
  void end() {
    words.end();
    hiddenWords.end();
    second = 0;
    // Whatever charset it claims: who reads no such script gets no such mail.
    if (otherWords >= ENOUGH_WORDS && otherWords * 3 > wordCount) {
      features.add(new SpamFeature(Kind.FORM, "letters other than a to z"));
    }
    wordCount = 0;
    otherWords = 0;
  }
}
