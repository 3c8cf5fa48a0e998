package dev.staffetta.junk;

import com.google.common.primitives.ImmutableIntArray;
import dev.staffetta.junk.Feature.Kind;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/**
 * What a message has that may tell junk from good, each once. Does not change once it is read.
 *
 * <p>Of some hundreds only the few that decide are ever named, so they are kept as numbers and the
 * words that they are made of.
 */
public final class Features {

  /** A long letter has some 3,000; more of one message are not looked at. */
  static final int MOST = 4000;

  private static final int FIRST_ROOM = 512;

  /** So that no sender can choose words that all want the same place. */
  private static final int SALT = new SecureRandom().nextInt() | 1;

  /** In the order in which they came, as are the next three. */
  private int[] keys = new int[FIRST_ROOM];

  private Kind[] kinds = new Kind[FIRST_ROOM];
  private String[] texts = new String[FIRST_ROOM];

  /** The second word of a phrase; else empty. */
  private String[] seconds = new String[FIRST_ROOM];

  /** By a hash of a key: one more than where it is; at most half are taken. */
  private short[] places = new short[2 * FIRST_ROOM];

  private int size;

  Features() {}

  /** Only while the message is read. */
  void add(Feature feature) {
    if (!feature.text().isEmpty()) {
      add(feature.key(), feature.kind(), feature.text(), "");
    }
  }

  /** The same of two words, one behind the other. */
  void addPhrase(String first, String second) {
    add(Feature.keyOfPhrase(first, second), Kind.PHRASE, first, second);
  }

  private void add(int key, Kind kind, String text, String second) {
    int place = placeOf(key);
    if (places[place] != 0 || isFull()) {
      return;
    }
    keys[size] = key;
    kinds[size] = kind;
    texts[size] = text;
    seconds[size] = second;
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
    texts = Arrays.copyOf(texts, 2 * size);
    seconds = Arrays.copyOf(seconds, 2 * size);
    places = new short[4 * size];
    for (int i = 0; i < size; i++) {
      places[placeOf(keys[i])] = (short) (i + 1);
    }
  }

  boolean isFull() {
    return size == MOST;
  }

  /** In the order in which they came. */
  int[] keys() {
    return Arrays.copyOf(keys, size);
  }

  /** The one that came at this place. */
  Feature get(int at) {
    return new Feature(
        kinds[at], seconds[at].isEmpty() ? texts[at] : texts[at] + " " + seconds[at]);
  }

  /** A number as good as drawn by lot, and the same whenever the message is read. */
  int lot() {
    return Arrays.stream(keys, 0, size).sum();
  }

  List<Feature> all() {
    return IntStream.range(0, size).mapToObj(this::get).toList();
  }

  /** Their numbers, by which models know them, ascending, each once. */
  public ImmutableIntArray numbers() {
    int[] sorted = keys();
    Arrays.sort(sorted);
    return ImmutableIntArray.copyOf(sorted);
  }
}
