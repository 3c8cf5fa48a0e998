package dev.staffetta.spam;

import dev.staffetta.spam.SpamFeature.Kind;
import java.util.List;

/**
 * Extracts from Received fields the names and addresses of the relaying servers, with their domains
 * and networks. Not thread-safe; one instance per header.
 */
final class ReceivedFeatureExtractor {
  /** Fields that are looked at. */
  private static final int MAX_SERVERS = 10;

  /** What servers write of clients whose names are not true. */
  private static final List<String> UNVERIFIED_MARKERS = List.of("forged", "unknown", "unverified");

  private final SpamFeatureSet features;
  private final WordTokenizer words = new WordTokenizer(this::word);
  private int servers;

  ReceivedFeatureExtractor(SpamFeatureSet features) {
    this.features = features;
  }

  boolean wantsMore() {
    return servers < MAX_SERVERS;
  }

  /** Takes a field's value. Most of it is protocols, ids and the date, and is not read as words. */
  void received(String value) {
    if (!wantsMore()) {
      return;
    }
    servers++;
    if (mayDoubt(value)) {
      words.accept(value);
      words.end();
      return;
    }
    int dot = value.indexOf('.');
    while (dot >= 0) {
      int space = value.indexOf(' ', dot);
      int end = space < 0 ? value.length() : space;
      words.accept(value, value.lastIndexOf(' ', dot) + 1, end);
      words.end();
      dot = value.indexOf('.', end);
    }
  }

  /** The first letter may be of either case. */
  private static boolean mayDoubt(String value) {
    return value.contains("orged") || value.contains("nknown") || value.contains("nverified");
  }

  private void word(char[] letters, int length) {
    int dot = lastDot(letters, length);
    if (dot > 0) {
      add(letters, 0, length);
      if (dot + 1 < length && Character.isDigit(letters[dot + 1])) {
        add(letters, 0, dot);
      } else {
        add(letters, lastDot(letters, dot) + 1, length);
      }
    } else if (UNVERIFIED_MARKERS.contains(new String(letters, 0, length))) {
      add(letters, 0, length);
    }
  }

  /** Before that place; -1: there is none. */
  private static int lastDot(char[] letters, int before) {
    int at = before - 1;
    while (at >= 0 && letters[at] != '.') {
      at--;
    }
    return at;
  }

  private void add(char[] letters, int from, int to) {
    features.add(Kind.ROUTE, letters, from, Math.min(to, from + SpamFeature.MAX_TEXT_LENGTH));
  }
}
