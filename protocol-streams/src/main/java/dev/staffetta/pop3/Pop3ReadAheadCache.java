package dev.staffetta.pop3;

import dev.staffetta.ports.ContentStore;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.util.ByteString;

/**
 * Small messages that were prefetched before the client requested them. Nearly every client
 * retrieves messages in order, and reading many costs about as much as reading one.
 *
 * @param first the number behind the one that was retrieved last; 0: none was
 * @param contents of that message and those behind it; empty where one is gone
 */
record Pop3ReadAheadCache(int first, List<Optional<ByteString>> contents) {

  static final Pop3ReadAheadCache NONE = new Pop3ReadAheadCache(0, List.of());

  /** What a session holds at most. */
  static final int MAX_BYTES = 2 * ContentStore.MAX_SMALL_BYTES;

  private static final int MAX_MESSAGES = 32;

  Pop3ReadAheadCache {
    contents = List.copyOf(contents);
  }

  /** A message, if it is here. */
  Optional<ByteString> content(int number) {
    int at = number - first;
    return at >= 0 && at < contents.size() ? contents.get(at) : Optional.empty();
  }

  /** When a message is retrieved: it is not kept, nor are those before it. */
  Pop3ReadAheadCache evictThrough(int number) {
    int next = number + 1 - first;
    return new Pop3ReadAheadCache(
        number + 1,
        next > 0 && next < contents.size() ? contents.subList(next, contents.size()) : List.of());
  }

  /** How many to read from this one on: only itself for who jumps about, none where it is large. */
  int prefetchCount(Maildrop maildrop, int number) {
    int most = number == first ? MAX_MESSAGES : 1;
    int count = 0;
    long bytes = 0;
    while (count < most && maildrop.exists(number + count)) {
      long size = maildrop.messages().get(number + count).size();
      bytes += size;
      if (size > ContentStore.MAX_SMALL_BYTES || bytes > MAX_BYTES) {
        break;
      }
      count++;
    }
    return count;
  }
}
