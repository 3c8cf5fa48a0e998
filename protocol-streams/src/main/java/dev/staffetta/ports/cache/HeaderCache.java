package dev.staffetta.ports.cache;

import dev.staffetta.model.AccountId;
import dev.staffetta.model.ContentId;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.ToIntFunction;

/**
 * A node's cache of values that are derived from the headers of messages. Thread-safe.
 *
 * <p>A column holds one kind of value for one account, by content id. Contents are immutable, so a
 * value never goes stale, whatever happens to folders and UIDs. Callers take the ids from a mailbox
 * that they may read.
 *
 * <p>Columns are dropped whole: the least recently used when the cache is full, and each at a
 * maximum age, which is how deleted mail leaves. A column stops growing at half of the cache, so a
 * folder that does not fit is served in part, and does not displace all others.
 */
public final class HeaderCache {
  /** Keeps nothing. */
  public static final HeaderCache DISABLED = new HeaderCache(0, Duration.ZERO, () -> 0);

  /** Heap for a map entry, its key and the headers of a value's objects. */
  private static final int ENTRY_OVERHEAD_BYTES = 112;

  private static final int COLUMN_OVERHEAD_BYTES = 512;

  private record Key(String account, Kind<?> kind) {}

  /**
   * A kind of value. Equal kinds share a column.
   *
   * @param name unique among all kinds
   */
  public record Kind<T>(String name, Class<T> type) {}

  private final long maxBytes;
  private final long maxAgeNanos;
  private final LongSupplier nanoTime;

  /** Least recently used first. Guarded by this, as is the next. */
  private final Map<Key, Entries> columns = new LinkedHashMap<>(16, 0.75f, true);

  private long usedBytes;

  /**
   * An empty cache.
   *
   * @param maxAge of a value; the owner must call {@link #dropExpired} from time to time
   */
  public HeaderCache(long maxBytes, Duration maxAge, LongSupplier nanoTime) {
    this.maxBytes = maxBytes;
    this.maxAgeNanos = maxAge.toNanos();
    this.nanoTime = nanoTime;
  }

  /**
   * A column, for the length of one command.
   *
   * @param sizeInBytes of a value's data
   */
  public synchronized <T> Column<T> column(
      AccountId account, Kind<T> kind, ToIntFunction<T> sizeInBytes) {
    Key key = new Key(account.key(), kind);
    long now = nanoTime.getAsLong();
    Entries entries = columns.get(key);
    if (entries != null && isExpired(entries, now)) {
      release(columns.remove(key));
      entries = null;
    }
    if (entries == null) {
      entries = new Entries(now);
      if (maxAgeNanos > 0 && reserve(entries, COLUMN_OVERHEAD_BYTES + 2L * kind.name().length())) {
        columns.put(key, entries);
      } else {
        entries.isDropped = true;
      }
    }
    return new Column<>(entries, kind.type(), sizeInBytes);
  }

  /** Drops the columns that have reached the maximum age. */
  public synchronized void dropExpired() {
    long now = nanoTime.getAsLong();
    for (Iterator<Entries> all = columns.values().iterator(); all.hasNext(); ) {
      Entries entries = all.next();
      if (isExpired(entries, now)) {
        all.remove();
        release(entries);
      }
    }
  }

  /** An estimate of the heap that it takes. */
  public synchronized long usedBytes() {
    return usedBytes;
  }

  private boolean isExpired(Entries entries, long now) {
    return now - entries.createdAtNanos >= maxAgeNanos;
  }

  private synchronized void add(Entries entries, ContentId content, Object value, int bytes) {
    if (!entries.isDropped
        && !entries.values.containsKey(content)
        && reserve(entries, (long) ENTRY_OVERHEAD_BYTES + bytes)) {
      entries.values.put(content, value);
    }
  }

  /** Makes room at the expense of other columns, unless this one is full. */
  private boolean reserve(Entries entries, long bytes) {
    if (entries.bytes + bytes > maxBytes / 2) {
      return false;
    }
    entries.bytes += bytes;
    usedBytes += bytes;
    if (usedBytes > maxBytes) {
      for (Iterator<Entries> all = columns.values().iterator(); usedBytes > maxBytes; ) {
        Entries oldest = all.next();
        if (oldest != entries) {
          all.remove();
          release(oldest);
        }
      }
    }
    return true;
  }

  /** A command that still has the column must not keep its values in the heap. */
  private void release(Entries entries) {
    usedBytes -= entries.bytes;
    entries.isDropped = true;
    entries.values = new ConcurrentHashMap<>();
  }

  /** The data of a column. Changed only under the cache's lock. */
  private static final class Entries {
    private final long createdAtNanos;
    private volatile Map<ContentId, Object> values = new ConcurrentHashMap<>();
    private long bytes;
    private boolean isDropped;

    Entries(long createdAtNanos) {
      this.createdAtNanos = createdAtNanos;
    }
  }

  /** One account's values of one kind. Thread-safe. */
  public final class Column<T> {
    private final Entries entries;
    private final Class<T> type;
    private final ToIntFunction<T> sizeInBytes;

    private Column(Entries entries, Class<T> type, ToIntFunction<T> sizeInBytes) {
      this.entries = entries;
      this.type = type;
      this.sizeInBytes = sizeInBytes;
    }

    /** The value, which must not be changed. */
    public Optional<T> get(ContentId content) {
      return Optional.ofNullable(type.cast(entries.values.get(content)));
    }

    /** Keeps a value if there is room, and returns it. */
    public T put(ContentId content, T value) {
      add(entries, content, value, sizeInBytes.applyAsInt(value));
      return value;
    }
  }
}
