package dev.staffetta.ports.cache;

import dev.staffetta.core.memory.MemoryBudget;
import dev.staffetta.core.memory.MemoryUse;
import dev.staffetta.core.memory.Shrinkable;
import dev.staffetta.core.model.AccountId;
import dev.staffetta.core.model.ContentId;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.ToIntFunction;

/**
 * A node's cache of values that are derived from the headers of messages. Thread-safe.
 *
 * <p>A column holds one kind of value for one account, by content id. Contents are immutable, so a
 * value never goes stale, whatever happens to folders and UIDs. Callers take the ids from a mailbox
 * that they may read.
 *
 * <p>Columns are dropped whole: the least recently used when the cache is full or the node needs
 * the memory, and each at a maximum age, which is how deleted mail leaves. A column stops growing
 * at half of the cache, so a folder that does not fit is served in part, and does not displace all
 * others.
 */
public final class HeaderCache implements Shrinkable {
  /** A cache that stores nothing. */
  public static final HeaderCache DISABLED =
      new HeaderCache(MemoryBudget.node(), 0, Duration.ZERO, () -> 0);

  /** The heap overhead of a map entry, its key and the object headers of its value. */
  private static final int ENTRY_OVERHEAD_BYTES = 112;

  private static final int COLUMN_OVERHEAD_BYTES = 512;

  private record Key(String account, Kind<?> kind) {}

  /**
   * A kind of value. Equal kinds share a column.
   *
   * @param name unique among all kinds
   */
  public record Kind<T>(String name, Class<T> type) {}

  private final MemoryBudget budget;
  private final long maxBytes;
  private final long maxAgeNanos;
  private final LongSupplier nanoTime;

  /** The columns, least recently used first. Guarded by this object's lock, as is the used size. */
  private final Map<Key, Entries> columns = new LinkedHashMap<>(16, 0.75f, true);

  private final AtomicLong usedBytes = new AtomicLong();

  /**
   * Creates an empty cache.
   *
   * @param maxAge the maximum age of a value; the owner must call {@link #dropExpired} periodically
   */
  public HeaderCache(MemoryBudget budget, long maxBytes, Duration maxAge, LongSupplier nanoTime) {
    this.budget = budget;
    this.maxBytes = Math.min(maxBytes, budget.limitInBytes());
    this.maxAgeNanos = maxAge.toNanos();
    this.nanoTime = nanoTime;
    budget.register(this);
  }

  /**
   * Returns a column, to be used for the duration of one command.
   *
   * @param valueSizer computes the size of a value's data
   */
  public synchronized <T> Column<T> column(
      AccountId account, Kind<T> kind, ToIntFunction<T> valueSizer) {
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
    return new Column<>(entries, kind.type(), valueSizer);
  }

  /** Drops the columns that have reached the maximum age. */
  public synchronized void dropExpired() {
    long now = nanoTime.getAsLong();
    for (Iterator<Entries> iterator = columns.values().iterator(); iterator.hasNext(); ) {
      Entries entries = iterator.next();
      if (isExpired(entries, now)) {
        iterator.remove();
        release(entries);
      }
    }
  }

  @Override
  public MemoryUse use() {
    return MemoryUse.HEADERS;
  }

  @Override
  public long sizeInBytes() {
    return usedBytes.get();
  }

  @Override
  public synchronized void shrink(long bytes) {
    long target = usedBytes.get() - bytes;
    Iterator<Entries> oldest = columns.values().iterator();
    while (usedBytes.get() > target && oldest.hasNext()) {
      release(oldest.next());
      oldest.remove();
    }
  }

  private boolean isExpired(Entries entries, long now) {
    return now - entries.createdAtNanos >= maxAgeNanos;
  }

  private synchronized boolean add(Entries entries, ContentId content, Object value, int bytes) {
    return !entries.isDropped
        && !entries.values.containsKey(content)
        && reserve(entries, (long) ENTRY_OVERHEAD_BYTES + bytes)
        && entries.values.put(content, value) == null;
  }

  /** Reserves space by evicting other columns; returns false if this column is full. */
  private boolean reserve(Entries entries, long bytes) {
    if (entries.reservedBytes + bytes > maxBytes / 2) {
      return false;
    }
    entries.reservedBytes += bytes;
    if (usedBytes.addAndGet(bytes) > maxBytes) {
      for (Iterator<Entries> iterator = columns.values().iterator(); usedBytes.get() > maxBytes; ) {
        Entries oldest = iterator.next();
        if (oldest != entries) {
          iterator.remove();
          release(oldest);
        }
      }
    }
    return true;
  }

  /**
   * Frees a column's values, so that a command that still holds the column does not keep them in
   * the heap.
   */
  private void release(Entries entries) {
    usedBytes.addAndGet(-entries.reservedBytes);
    entries.isDropped = true;
    entries.values = new ConcurrentHashMap<>();
  }

  /** The data of a column. Changed only under the cache's lock. */
  private static final class Entries {
    private final long createdAtNanos;
    private volatile Map<ContentId, Object> values = new ConcurrentHashMap<>();
    private long reservedBytes;
    private boolean isDropped;

    Entries(long createdAtNanos) {
      this.createdAtNanos = createdAtNanos;
    }
  }

  /** One account's values of one kind. Thread-safe. */
  public final class Column<T> {
    private final Entries entries;
    private final Class<T> type;
    private final ToIntFunction<T> valueSizer;

    private Column(Entries entries, Class<T> type, ToIntFunction<T> valueSizer) {
      this.entries = entries;
      this.type = type;
      this.valueSizer = valueSizer;
    }

    /** Returns the cached value, which must not be modified. */
    public Optional<T> get(ContentId content) {
      return Optional.ofNullable(type.cast(entries.values.get(content)));
    }

    /** Keeps a value if there is room, and returns it. */
    public T put(ContentId content, T value) {
      if (add(entries, content, value, valueSizer.applyAsInt(value))) {
        budget.shrinkCaches();
      }
      return value;
    }
  }
}
