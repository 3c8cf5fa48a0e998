package dev.staffetta.junk;

import com.google.common.base.CharMatcher;
import dev.staffetta.junk.Feature.Kind;
import java.util.Locale;

/** Finds words, pairs of words, links and looks in a text that is shown. Used by one thread. */
final class TextFeatures implements HtmlReader.Listener {
  /** An attribute that says how something looks is short. */
  private static final int LONGEST_LOOK = 20;

  /** Attributes that are looked at, so that no crowd of them hides the text. */
  private static final int MOST_LOOKS = 2000;

  /** So many words tell what a text is written in. */
  private static final int ENOUGH_WORDS = 5;

  private final Features features;
  private final WordReader words = new WordReader(this::word);
  private final WordReader hiddenWords;

  /** The word before; empty: there is none. */
  private String before = "";

  private int looks;

  /** Of the text so far, and how many of them are not of a to z alone. */
  private int wordCount;

  private int otherWords;

  TextFeatures(Features features) {
    this.features = features;
    this.hiddenWords = new WordReader(word -> features.add(new Feature(Kind.HIDDEN, word)));
  }

  private void word(String word) {
    wordCount++;
    otherWords += CharMatcher.ascii().matchesAllOf(word) ? 0 : 1;
    features.add(new Feature(Kind.WORD, word));
    if (!before.isEmpty() && before.length() + word.length() < Feature.LONGEST) {
      features.addPhrase(before, word);
    }
    before = word;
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
              if (value.length() < LONGEST_LOOK && value.indexOf('/') < 0 && looks < MOST_LOOKS) {
                looks++;
                features.add(Feature.of(Kind.FORM, tag.name() + " " + name + "=" + value));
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
    String authority = address.substring(scheme + 3, end).toLowerCase(Locale.ROOT);
    String host = authority.substring(authority.lastIndexOf('@') + 1).replaceFirst(":\\d*$", "");
    features.add(Feature.of(Kind.LINK, host));
    int dot = host.lastIndexOf('.', host.lastIndexOf('.') - 1);
    if (dot >= 0) {
      features.add(Feature.of(Kind.LINK, host.substring(dot + 1)));
    }
  }

  /** The text has ended; another may follow. */
  void end() {
    words.end();
    hiddenWords.end();
    before = "";
    // Whatever charset it claims: who reads no such script gets no such mail.
    if (otherWords >= ENOUGH_WORDS && otherWords * 3 > wordCount) {
      features.add(new Feature(Kind.FORM, "letters other than a to z"));
    }
    wordCount = 0;
    otherWords = 0;
  }
}
