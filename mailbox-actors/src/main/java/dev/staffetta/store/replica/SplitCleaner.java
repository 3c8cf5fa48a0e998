package dev.staffetta.store.replica;

import com.google.common.primitives.Longs;
import dev.staffetta.model.ContentId;
import dev.staffetta.store.keys.KeyOwner;
import dev.staffetta.store.keys.KeyRange;
import dev.staffetta.store.keys.KeyShare;
import dev.staffetta.store.keys.KeyValueScan;
import dev.staffetta.store.keys.StoreKeys;
import dev.staffetta.store.keys.WriteBatch;
import dev.staffetta.store.volume.ReplicaStore;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Plans one step of deleting the keys that a split gave to the other half. The steps go through the
 * log with their cursor, so replicas stay equal and the next leader resumes. A content that loses a
 * reference is marked for the sweeper, which deletes it unless this half needs it too.
 */
final class SplitCleaner {
  /**
   * All keys that can have an owner. The directory is first, since its totals are too high until
   * then.
   */
  private static final List<KeyRange> RANGES =
      List.of(
          range(0x64, 0x65),
          range(0x10, 0x30),
          range(0x32, 0x33),
          range(0x36, 0x64),
          range(0x65, 0xFF));

  private static final int MAX_KEYS_READ = 5_000;
  private static final int MAX_CHANGES = 1_000;

  private final ReplicaStore replica;
  private final KeyShare share;
  private final Instant due;
  private final WriteBatch.Builder batch = WriteBatch.builder().markFreesSpace();
  private final Set<ContentId> released = new HashSet<>();

  private SplitCleaner(ReplicaStore replica, KeyShare share, Instant due) {
    this.replica = replica;
    this.share = share;
    this.due = due;
  }

  /**
   * The next step; empty if there is nothing to clean up. Blocks.
   *
   * @param due from when the contents may be swept
   */
  static Optional<WriteBatch> nextStep(ReplicaStore replica, Instant due) {
    return replica
        .share()
        .flatMap(
            share ->
                replica
                    .get(StoreKeys.cleanupCursor())
                    .map(cursor -> new SplitCleaner(replica, share, due).plan(cursor)));
  }

  private WriteBatch plan(byte[] cursor) {
    batch.requireEquals(StoreKeys.share(), share.toBytes());
    batch.requireEquals(StoreKeys.cleanupCursor(), cursor);
    byte[] from = cursor.length == 0 ? RANGES.get(0).from() : cursor;
    int index =
        IntStream.range(0, RANGES.size())
            .filter(i -> RANGES.get(i).contains(from))
            .findFirst()
            .orElseThrow();
    deleteSome(new KeyRange(from, RANGES.get(index).to()))
        .or(() -> RANGES.stream().skip(index + 1L).findFirst().map(KeyRange::from))
        .ifPresentOrElse(
            next -> batch.put(StoreKeys.cleanupCursor(), next),
            () -> batch.delete(StoreKeys.cleanupCursor()));
    return batch.build().routedAmong(share.epoch());
  }

  /** Returns the first key of the range that is left for the next step. */
  private Optional<byte[]> deleteSome(KeyRange range) {
    try (KeyValueScan scan = replica.scan(range)) {
      for (int read = 0; scan.hasNext(); read++) {
        byte[] key = scan.next().key();
        if (read == MAX_KEYS_READ || batch.changes() >= MAX_CHANGES) {
          return Optional.of(key);
        }
        if (share.isForeign(key)) {
          delete(key);
        }
      }
    }
    return Optional.empty();
  }

  private void delete(byte[] key) {
    batch.delete(key);
    KeyOwner.counterOf(key).ifPresent(counter -> batch.add(counter, -1));
    if (StoreKeys.isReference(key) && released.add(StoreKeys.contentOf(key))) {
      markForSweep(StoreKeys.contentOf(key));
    }
  }

  /** A mark that is there stays: it may protect an upload that nothing refers to yet. */
  private void markForSweep(ContentId content) {
    byte[] newest = StoreKeys.newestSweep(content);
    Optional<byte[]> marked = replica.get(newest);
    if (marked.isPresent()) {
      batch.requirePresent(newest);
    } else {
      batch.requireAbsent(newest);
      batch.put(StoreKeys.sweep(due, content), new byte[0]);
      batch.put(newest, Longs.toByteArray(due.toEpochMilli()));
    }
  }

  private static KeyRange range(int from, int to) {
    return new KeyRange(new byte[] {(byte) from}, new byte[] {(byte) to});
  }
}
