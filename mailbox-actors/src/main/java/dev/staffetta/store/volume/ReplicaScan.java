package dev.staffetta.store.volume;

import com.google.common.collect.Iterators;
import dev.staffetta.store.keys.KeyFamily;
import dev.staffetta.store.keys.KeyRange;
import dev.staffetta.store.keys.KeyValueScan;
import dev.staffetta.store.keys.ReplicaReader;
import dev.staffetta.store.keys.StoreKeys;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * A scan of the replicated data only: local keys are omitted, and pointers appear under the keys of
 * their chunks.
 */
final class ReplicaScan implements KeyValueScan {
  private static final Comparator<Pair> BY_KEY =
      Comparator.comparing(Pair::key, Arrays::compareUnsigned);

  private final List<KeyValueScan> scans = new ArrayList<>();
  private final Iterator<Pair> pairs;
  private final Runnable onClose;

  /**
   * Begins the scan.
   *
   * @param snapshot a snapshot, in which no chunk is both inline and in a volume
   * @param inline maps the value of a chunk stored in LevelDB to the value returned
   * @param inVolume maps the pointer of a chunk stored in a volume to the value returned
   */
  ReplicaScan(
      ReplicaReader snapshot,
      KeyRange range,
      UnaryOperator<byte[]> inline,
      Function<ChunkPointer, byte[]> inVolume,
      Runnable onClose) {
    this.onClose = onClose;
    try {
      KeyRange local = KeyFamily.LOCAL.range();
      Iterator<Pair> replicated =
          Iterators.concat(
              open(snapshot, range.intersect(new KeyRange(new byte[0], local.from()))),
              open(snapshot, range.intersect(new KeyRange(local.to(), range.to()))));
      Iterator<Pair> pointers =
          open(snapshot, range.intersect(KeyFamily.CHUNK.range()).map(LocalKeys::pointers));
      this.pairs =
          Iterators.mergeSorted(
              List.of(
                  Iterators.transform(
                      replicated,
                      pair ->
                          StoreKeys.isChunk(pair.key())
                              ? new Pair(pair.key(), inline.apply(pair.value()))
                              : pair),
                  Iterators.transform(pointers, pair -> resolved(pair, inVolume))),
              BY_KEY);
    } catch (RuntimeException | Error e) {
      close();
      throw e;
    }
  }

  private Iterator<Pair> open(ReplicaReader snapshot, Optional<KeyRange> range) {
    if (range.isEmpty()) {
      return Collections.emptyIterator();
    }
    KeyValueScan scan = snapshot.scan(range.get());
    scans.add(scan);
    return scan;
  }

  private static Pair resolved(Pair pointer, Function<ChunkPointer, byte[]> inVolume) {
    byte[] key = LocalKeys.chunkKey(pointer.key());
    return new Pair(key, () -> inVolume.apply(ChunkPointer.fromBytes(key, pointer.value())));
  }

  @Override
  public boolean hasNext() {
    return pairs.hasNext();
  }

  @Override
  public Pair next() {
    return pairs.next();
  }

  @Override
  public void close() {
    scans.forEach(KeyValueScan::close);
    onClose.run();
  }
}
