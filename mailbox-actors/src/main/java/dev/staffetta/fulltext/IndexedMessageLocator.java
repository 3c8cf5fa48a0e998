package dev.staffetta.fulltext;

import dev.staffetta.model.ContentId;
import java.util.List;

/**
 * Locates messages in an account's index blocks, of which there may be a thousand. Lookups in id
 * order usually hit the next or a later entry of the same block. Thread-safe: concurrent lookups
 * only cost time.
 */
final class IndexedMessageLocator {
  private final List<IndexBlockIds> blocks;

  /** The place that was told last. */
  private volatile long last;

  IndexedMessageLocator(List<IndexBlockIds> blocks) {
    this.blocks = blocks;
  }

  /** Where a mail is; below 0: nowhere. */
  long of(ContentId mail) {
    long next = last + 1;
    if (block(next) < blocks.size() && blocks.get(block(next)).isAt(mail(next), mail)) {
      last = next;
      return next;
    }
    int begin = block(last);
    for (int i = 0; i < blocks.size(); i++) {
      int block = (begin + i) % blocks.size();
      int number = blocks.get(block).indexOf(mail);
      if (number >= 0) {
        long place = (long) block << Integer.SIZE | number;
        last = place;
        return place;
      }
    }
    return -1;
  }

  /** The number of a place's block. */
  static int block(long place) {
    return (int) (place >>> Integer.SIZE);
  }

  /** The number of a place's mail in its block. */
  static int mail(long place) {
    return (int) place;
  }
}
