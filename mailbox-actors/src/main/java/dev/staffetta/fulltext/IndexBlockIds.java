package dev.staffetta.fulltext;

import dev.staffetta.model.ContentId;
import java.nio.ByteBuffer;

/**
 * The ids of the messages in an index block, ascending. They are loaded whole for random access, or
 * one range at a time for sequential scans over thousands of blocks at once. Thread-safe: a
 * concurrent read of another range only costs time.
 */
final class IndexBlockIds {
  static final int BYTES = 2 * Long.BYTES;

  private final Reader reader;
  private final int size;
  private final int atOnce;

  /** The lowest id and the highest: mostly no other block has one between them. */
  private final ContentId first;

  private final ContentId last;

  /** What was read last. */
  private volatile IdRange known;

  /** Reads the ids of some mails. */
  interface Reader {
    ByteBuffer read(int from, int count);
  }

  private record IdRange(int from, ByteBuffer ids) {
    boolean has(int mail) {
      return mail >= from && (mail - from) * BYTES < ids.limit();
    }

    long high(int mail) {
      return ids.getLong((mail - from) * BYTES);
    }

    long low(int mail) {
      return ids.getLong((mail - from) * BYTES + Long.BYTES);
    }
  }

  private IndexBlockIds(Reader reader, int size, int atOnce, IdRange known) {
    this.reader = reader;
    this.size = size;
    this.atOnce = atOnce;
    this.known = known;
    this.first = id(0);
    this.last = id(size - 1);
  }

  /** All of them, at least one. */
  static IndexBlockIds inMemory(ByteBuffer ids) {
    int size = ids.limit() / BYTES;
    return new IndexBlockIds((from, count) -> ids, size, size, new IdRange(0, ids));
  }

  /**
   * Those of a block with so many mails.
   *
   * @param atOnce how many are read together
   */
  static IndexBlockIds onDisk(Reader reader, int size, int atOnce) {
    return new IndexBlockIds(reader, size, atOnce, new IdRange(0, ByteBuffer.allocate(0)));
  }

  int size() {
    return size;
  }

  private IdRange with(int mail) {
    IdRange stretch = known;
    if (!stretch.has(mail)) {
      int from = mail / atOnce * atOnce;
      stretch = new IdRange(from, reader.read(from, Math.min(atOnce, size - from)));
      known = stretch;
    }
    return stretch;
  }

  /** The id of a mail, by its number from 0. */
  ContentId id(int mail) {
    IdRange stretch = with(mail);
    return new ContentId(stretch.high(mail), stretch.low(mail));
  }

  /** Whether a mail is the one of this number, if there is any. */
  boolean isAt(int mail, ContentId id) {
    if (mail >= size) {
      return false;
    }
    IdRange stretch = with(mail);
    return stretch.high(mail) == id.high() && stretch.low(mail) == id.low();
  }

  /** The number of a mail; below 0: it is not here. */
  int indexOf(ContentId id) {
    if (id.compareTo(first) < 0 || id.compareTo(last) > 0) {
      return -1;
    }
    int low = 0;
    int high = size - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      IdRange stretch = with(middle);
      int order = Long.compareUnsigned(stretch.high(middle), id.high());
      if (order == 0) {
        order = Long.compareUnsigned(stretch.low(middle), id.low());
      }
      if (order == 0) {
        return middle;
      }
      if (order < 0) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return -1;
  }
}
