package dev.staffetta.spam;

import dev.staffetta.spam.SpamFeature.Kind;
import dev.staffetta.spam.WordingTable.Phrase;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds the phrases of {@link WordingTable} in a stream of words, with one table lookup for most
 * words. Not thread-safe; one instance per message.
 */
final class WordingMatcher {
  /** A text of up to this many words needs no more evidence than a short one. */
  private static final int ORDINARY_WORD_COUNT = 600;

  private static final int MAX_EXAMPLES = 3;

  /** The wording of one kind of spam, with a few of the phrases that were found. */
  record Match(MessageSignal signal, double points, String examples) {}

  private final WordingTable table = WordingTable.INSTANCE;
  private final Set<Phrase> found = new LinkedHashSet<>();

  /** The table's keys for the phrase beginnings that end at the last word. */
  private final long[] prefixes = new long[WordingTable.MAX_WORDS + 1];

  private int prefixCount;
  private int wordCount;

  /** Processes a whole text. */
  void accept(String text) {
    WordTokenizer tokenizer =
        new WordTokenizer((word, length) -> word(SpamFeature.key(Kind.WORD, word, 0, length)));
    tokenizer.accept(text);
    tokenizer.end();
    end();
  }

  /** Processes the next word, given the key of its feature. */
  void word(int wordKey) {
    wordCount++;
    prefixes[prefixCount] = WordingTable.START;
    int candidates = prefixCount + 1;
    prefixCount = 0;
    for (int i = 0; i < candidates; i++) {
      long key = WordingTable.extend(prefixes[i], wordKey);
      int slot = table.find(key);
      if (slot >= 0) {
        table.phraseAt(slot).ifPresent(found::add);
        prefixes[prefixCount++] = key;
      }
    }
  }

  /** Ends the current text; another may follow. */
  void end() {
    prefixCount = 0;
  }

  /**
   * Each distinct phrase adds its weight to its signal. The first half point is free, and so is one
   * more for each further stretch of a long text, where phrases occur by chance.
   */
  List<Match> matches() {
    Map<MessageSignal, List<Phrase>> bySignal = new EnumMap<>(MessageSignal.class);
    for (Phrase phrase : found) {
      bySignal.computeIfAbsent(phrase.signal(), signal -> new ArrayList<>()).add(phrase);
    }
    double allowance = 0.5 * (1 + Math.min(2, Math.floorDiv(wordCount, ORDINARY_WORD_COUNT)));
    List<Match> matches = new ArrayList<>();
    bySignal.forEach(
        (signal, phrases) -> {
          double points = -allowance;
          for (Phrase phrase : phrases) {
            points += phrase.weight();
          }
          if (points > 0) {
            matches.add(new Match(signal, Math.min(points, signal.points()), examples(phrases)));
          }
        });
    return matches;
  }

  private static String examples(List<Phrase> phrases) {
    return phrases.stream().limit(MAX_EXAMPLES).map(Phrase::text).collect(Collectors.joining(", "));
  }
}
