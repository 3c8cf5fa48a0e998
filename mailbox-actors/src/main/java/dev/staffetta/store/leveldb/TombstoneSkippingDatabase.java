package dev.staffetta.store.leveldb;

import dev.staffetta.store.keys.KeyRange;
import dev.staffetta.store.keys.KeyValueScan;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Remembers long runs of deleted keys, so that seeks jump over them. Thread-safe, with one writer
 * at a time.
 *
 * <p>LevelDB's seek steps over each tombstone up to the next live key. After a large account is
 * purged, every lookup of its contents' references would walk the rest of them: up to 100 ms for
 * 200,000, on the thread that applies the partition's log.
 *
 * <p>A slow seek is repeated to find a <em>gap</em>, a range without live keys. A write shortens
 * the gaps that it puts a key into before LevelDB gets it, so timing never affects a result.
 */
final class TombstoneSkippingDatabase implements Database {
  /** The time to step over a few thousand tombstones. */
  private static final Duration SLOW_SEEK = Duration.ofNanos(250_000);

  private static final int MAX_GAPS = 8;

  /** Above every key that begins with a family's byte. */
  private static final byte[] END = {(byte) 0xFF};

  private final Database db;
  private final long slowSeekNanos;

  // The fields below change only under this object's lock.

  /** The newest first. Replaced as a whole, so that a cursor usually needs no lock. */
  private volatile List<Gap> gaps = List.of();

  private final List<Gap> gapsBeingMeasured = new ArrayList<>();
  private Optional<LevelDbBatch> writeInFlight = Optional.empty();

  /** A range that has had no live key since it was measured. Its end only ever moves down. */
  private static final class Gap {
    private final byte[] from;
    private volatile byte[] to = END;

    Gap(byte[] from) {
      this.from = from.clone();
    }

    boolean contains(byte[] key) {
      return Arrays.compareUnsigned(from, key) <= 0 && Arrays.compareUnsigned(key, to) < 0;
    }

    void exclude(byte[] liveKey) {
      if (contains(liveKey)) {
        to = liveKey.clone();
      }
    }

    void exclude(LevelDbBatch changes) {
      changes.forEach((key, value) -> exclude(key), deleted -> {});
    }

    /** A copy that later writes do not shorten. */
    Gap frozen() {
      Gap copy = new Gap(from);
      copy.to = to;
      return copy;
    }
  }

  TombstoneSkippingDatabase(Database db) {
    this(db, SLOW_SEEK);
  }

  TombstoneSkippingDatabase(Database db, Duration slowSeek) {
    this.db = db;
    this.slowSeekNanos = slowSeek.toNanos();
  }

  @Override
  public Optional<byte[]> get(byte[] key) {
    return db.get(key);
  }

  @Override
  public Cursor cursor() {
    // A gap holds for the cursor if it was known before, and as far as it still reaches afterwards.
    List<Gap> known = gaps;
    Cursor cursor = db.cursor();
    return new SkippingCursor(
        cursor, known.isEmpty() ? known : known.stream().map(Gap::frozen).toList());
  }

  @Override
  public void write(LevelDbBatch changes, boolean sync) {
    synchronized (this) {
      gaps.forEach(gap -> gap.exclude(changes));
      gapsBeingMeasured.forEach(gap -> gap.exclude(changes));
      writeInFlight = Optional.of(changes);
    }
    try {
      db.write(changes, sync);
    } finally {
      synchronized (this) {
        writeInFlight = Optional.empty();
      }
    }
  }

  @Override
  public long approximateBytes(KeyRange range) {
    return db.approximateBytes(range);
  }

  @Override
  public void compact(KeyRange range) {
    db.compact(range);
  }

  @Override
  public void close() throws IOException {
    db.close();
  }

  /** Finds the gap at a key. It is kept only if this seek is slow too, with the blocks cached. */
  private void measureGap(byte[] key) {
    Gap gap;
    Optional<Gap> extended;
    byte[] start;
    synchronized (this) {
      extended = gapAt(key, gaps);
      start = extended.map(known -> known.to).orElse(key);
      gap = new Gap(extended.map(known -> known.from).orElse(key));
      writeInFlight.ifPresent(gap::exclude);
      gapsBeingMeasured.add(gap);
    }
    try (Cursor cursor = db.cursor()) {
      long began = System.nanoTime();
      Optional<KeyValueScan.Pair> next = cursor.seek(start);
      if (isSlow(began)) {
        keep(gap, next.map(KeyValueScan.Pair::key));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      synchronized (this) {
        gapsBeingMeasured.remove(gap);
      }
    }
  }

  private synchronized void keep(Gap gap, Optional<byte[]> nextLiveKey) {
    nextLiveKey.ifPresent(gap::exclude);
    // A gap that is dropped is no longer shortened, but cursors may be about to copy it.
    List<Gap> kept = new ArrayList<>(List.of(gap));
    for (Gap older : gaps) {
      if (kept.size() < MAX_GAPS && !gap.contains(older.from) && older.contains(older.from)) {
        kept.add(older);
      } else {
        older.to = older.from;
      }
    }
    gaps = List.copyOf(kept);
  }

  private boolean isSlow(long beganNanos) {
    return System.nanoTime() - beganNanos >= slowSeekNanos;
  }

  private static Optional<Gap> gapAt(byte[] key, List<Gap> gaps) {
    for (Gap gap : gaps) {
      if (gap.contains(key)) {
        return Optional.of(gap);
      }
    }
    return Optional.empty();
  }

  private final class SkippingCursor implements Cursor {
    private final Cursor cursor;
    private final List<Gap> ownGaps;

    /**
     * What its own slow seeks have walked, the most recently used first. A gap that is measured
     * after the cursor's moment may not hold for it.
     */
    private final List<Gap> walkedGaps = new ArrayList<>();

    SkippingCursor(Cursor cursor, List<Gap> ownGaps) {
      this.cursor = cursor;
      this.ownGaps = ownGaps;
    }

    @Override
    public Optional<KeyValueScan.Pair> seek(byte[] key) {
      long began = System.nanoTime();
      Optional<Gap> walked = gapAt(key, walkedGaps);
      if (walked.isPresent()) {
        remember(walked.get());
        return cursor.seek(walked.get().to);
      }
      Optional<KeyValueScan.Pair> pair =
          cursor.seek(gapAt(key, ownGaps).map(gap -> gap.to).orElse(key));
      if (isSlow(began)) {
        Gap gap = new Gap(key);
        pair.map(KeyValueScan.Pair::key).ifPresent(gap::exclude);
        remember(gap);
        measureGap(key);
      }
      return pair;
    }

    private void remember(Gap gap) {
      walkedGaps.remove(gap);
      walkedGaps.add(0, gap);
      if (walkedGaps.size() > MAX_GAPS) {
        walkedGaps.remove(MAX_GAPS);
      }
    }

    @Override
    public Optional<KeyValueScan.Pair> next() {
      return cursor.next();
    }

    @Override
    public void close() throws IOException {
      cursor.close();
    }
  }
}
