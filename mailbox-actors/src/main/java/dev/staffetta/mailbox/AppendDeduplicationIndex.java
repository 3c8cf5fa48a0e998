package dev.staffetta.mailbox;

import com.google.common.base.Suppliers;
import dev.staffetta.model.ContentId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;

/**
 * Maps the most recently appended content ids to their UIDs, to recognize the retry of an append or
 * delivery whose reply was lost. Immutable and bounded; 24 bytes per id.
 *
 * <p>Ids are held in sorted chunks, and adding one copies only the newest chunk. A chunk that comes
 * from recovery is built when it is first looked at.
 */
final class AppendDeduplicationIndex {
  /** Ids in a full chunk. */
  static final int CHUNK_SIZE = 256;

  /** Chunks kept, so that some 8,000 ids are remembered: seconds of a very busy mailbox. */
  static final int MAX_CHUNKS = 32;

  static final AppendDeduplicationIndex NONE = new AppendDeduplicationIndex(List.of());

  /** A content, and the UID that it got. */
  record Entry(ContentId id, long uid) {}

  /** Oldest first; all but the last are full. */
  private final List<Chunk> chunks;

  private AppendDeduplicationIndex(List<Chunk> chunks) {
    this.chunks =
        List.copyOf(chunks.subList(Math.max(0, chunks.size() - MAX_CHUNKS), chunks.size()));
  }

  /** The UID that a content got. */
  OptionalLong uid(ContentId id) {
    for (int i = chunks.size() - 1; i >= 0; i--) {
      OptionalLong uid = chunks.get(i).uid(id);
      if (uid.isPresent()) {
        return uid;
      }
    }
    return OptionalLong.empty();
  }

  /** With one more; the oldest are forgotten. */
  AppendDeduplicationIndex plus(ContentId id, long uid) {
    AppendDeduplicationIndex result = plusAll(List.of(new Entry(id, uid)));
    // Built now, so that no chain of earlier versions stays in memory.
    var unused = result.chunks.get(result.chunks.size() - 1).ids().get();
    return result;
  }

  /** The same as adding them one by one. The list must not change afterwards. */
  AppendDeduplicationIndex plusAll(List<Entry> entries) {
    List<Chunk> result = new ArrayList<>(chunks);
    for (int done = 0; done < entries.size(); ) {
      int last = result.size() - 1;
      Chunk base =
          last < 0 || result.get(last).size() == CHUNK_SIZE ? Chunk.EMPTY : result.remove(last);
      List<Entry> part =
          entries.subList(done, Math.min(entries.size(), done + CHUNK_SIZE - base.size()));
      result.add(
          new Chunk(
              base.size() + part.size(), Suppliers.memoize(() -> base.ids().get().plus(part))));
      done += part.size();
    }
    return new AppendDeduplicationIndex(result);
  }

  /** With a chunk of so many entries. The chunks before it must be full. */
  AppendDeduplicationIndex plusChunk(int size, Supplier<List<Entry>> entries) {
    List<Chunk> result = new ArrayList<>(chunks);
    result.add(new Chunk(size, Suppliers.memoize(() -> SortedIds.EMPTY.plus(entries.get()))));
    return new AppendDeduplicationIndex(result);
  }

  /** All, those of the oldest chunk first. */
  void forEach(ObjLongConsumer<ContentId> action) {
    for (Chunk chunk : chunks) {
      SortedIds ids = chunk.ids().get();
      for (int i = 0; i < chunk.size(); i++) {
        action.accept(new ContentId(ids.high[i], ids.low[i]), ids.uids[i]);
      }
    }
  }

  private record Chunk(int size, Supplier<SortedIds> ids) {
    static final Chunk EMPTY = new Chunk(0, () -> SortedIds.EMPTY);

    OptionalLong uid(ContentId id) {
      return ids.get().uid(id);
    }
  }

  /** Columns sorted by id; never written to once they are shared. */
  private static final class SortedIds {
    static final SortedIds EMPTY = new SortedIds(new long[0], new long[0], new long[0]);

    private final long[] high;
    private final long[] low;
    private final long[] uids;

    SortedIds(long[] high, long[] low, long[] uids) {
      this.high = high;
      this.low = low;
      this.uids = uids;
    }

    OptionalLong uid(ContentId id) {
      int at = find(id, high.length);
      return at < 0 ? OptionalLong.empty() : OptionalLong.of(uids[at]);
    }

    SortedIds plus(List<Entry> entries) {
      int size = high.length;
      int all = size + entries.size();
      SortedIds result =
          new SortedIds(
              Arrays.copyOf(high, all), Arrays.copyOf(low, all), Arrays.copyOf(uids, all));
      for (Entry entry : entries) {
        result.insert(entry, size++);
      }
      return result;
    }

    /** Only the first {@code size} elements are in use. */
    private void insert(Entry entry, int size) {
      int found = find(entry.id(), size);
      int at = found < 0 ? -found - 1 : found;
      insert(high, size, at, entry.id().high());
      insert(low, size, at, entry.id().low());
      insert(uids, size, at, entry.uid());
    }

    private static void insert(long[] values, int size, int at, long value) {
      System.arraycopy(values, at, values, at + 1, size - at);
      values[at] = value;
    }

    /** The index of an id; {@code -(where it would be) - 1} when it is not here. */
    private int find(ContentId id, int size) {
      int from = 0;
      int to = size - 1;
      while (from <= to) {
        int middle = (from + to) >>> 1;
        int order = Long.compare(high[middle], id.high());
        if (order == 0) {
          order = Long.compare(low[middle], id.low());
        }
        if (order < 0) {
          from = middle + 1;
        } else if (order > 0) {
          to = middle - 1;
        } else {
          return middle;
        }
      }
      return -from - 1;
    }
  }
}
