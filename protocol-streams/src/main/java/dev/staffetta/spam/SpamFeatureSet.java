package dev.staffetta.spam;

import com.google.common.primitives.ImmutableIntArray;
import dev.staffetta.spam.SpamFeature.Kind;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The distinct features of one message. Does not change once the message has been read.
 *
 * <p>Of several hundred features only the few decisive ones are ever displayed, so they are stored
 * as numeric keys, with their texts concatenated.
 */
public final class SpamFeatureSet {

  /** A long letter has some 3,000; more of one message are not looked at. */
  static final int MAX_FEATURES = 4000;

  private static final int INITIAL_CAPACITY = 512;

  /** So that no sender can choose words that all want the same place. */
  private static final int SALT = new SecureRandom().nextInt() | 1;

  private static final int[] NO_WORDS = {};

  /** In the order in which they came, as are the next two. */
  private int[] keys = new int[INITIAL_CAPACITY];

  private Kind[] kinds = new Kind[INITIAL_CAPACITY];

  /** Where each one's text begins, and behind them where the last ends. */
  private int[] starts = new int[INITIAL_CAPACITY + 1];

  private char[] texts = new char[8 * INITIAL_CAPACITY];

  /** By a hash of a key: one more than where it is; at most half are taken. */
  private short[] places = new short[2 * INITIAL_CAPACITY];

  private int size;

  SpamFeatureSet() {}

  /** Only while the message is read. */
  void add(SpamFeature feature) {
    add(feature.kind(), feature.text().toCharArray(), 0, feature.text().length());
  }

  /** The same of one whose text stands among these characters. */
  void add(Kind kind, char[] text, int from, int to) {
    int key = SpamFeature.key(kind, text, from, to);
    int place = placeOf(key);
    if (places[place] != 0 || isFull() || from == to) {
      return;
    }
    int end = starts[size] + to - from;
    if (end > texts.length) {
      texts = Arrays.copyOf(texts, 2 * end);
    }
    System.arraycopy(text, from, texts, starts[size], to - from);
    keys[size] = key;
    kinds[size] = kind;
    starts[size + 1] = end;
    places[place] = (short) ++size;
    if (size == keys.length) {
      grow();
    }
  }

  /** Where a key is, or would be. */
  private int placeOf(int key) {
    int mask = places.length - 1;
    int place = (key * SALT) >>> Integer.numberOfLeadingZeros(mask);
    while (places[place] != 0 && keys[places[place] - 1] != key) {
      place = (place + 1) & mask;
    }
    return place;
  }

  private void grow() {
    keys = Arrays.copyOf(keys, 2 * size);
    kinds = Arrays.copyOf(kinds, 2 * size);
    starts = Arrays.copyOf(starts, 2 * size + 1);
    places = new short[4 * size];
    for (int i = 0; i < size; i++) {
      places[placeOf(keys[i])] = (short) (i + 1);
    }
  }

  boolean isFull() {
    return size == MAX_FEATURES;
  }

  /** In the order in which they came. */
  int[] keys() {
    return Arrays.copyOf(keys, size);
  }

  /** The one that came at this place. */
  SpamFeature get(int at) {
    return new SpamFeature(kinds[at], new String(texts, starts[at], starts[at + 1] - starts[at]));
  }

  /** The keys of the words of the text that the one at this place is made of: none, one or two. */
  int[] words(int at) {
    if (kinds[at] != Kind.PHRASE) {
      return kinds[at] == Kind.WORD ? new int[] {keys[at]} : NO_WORDS;
    }
    int space = starts[at];
    while (space < starts[at + 1] && texts[space] != ' ') {
      space++;
    }
    return new int[] {
      SpamFeature.key(Kind.WORD, texts, starts[at], space),
      SpamFeature.key(Kind.WORD, texts, space + 1, starts[at + 1])
    };
  }

  /** A number as good as drawn by lot, and the same whenever the message is read. */
  int sampleHash() {
    return Arrays.stream(keys, 0, size).sum();
  }

  List<SpamFeature> all() {
    return IntStream.range(0, size).mapToObj(this::get).toList();
  }

  /** Their numbers, by which models know them, ascending, each once. */
  public ImmutableIntArray sortedKeys() {
    int[] sorted = keys();
    Arrays.sort(sorted);
    return ImmutableIntArray.copyOf(sorted);
  }
}
