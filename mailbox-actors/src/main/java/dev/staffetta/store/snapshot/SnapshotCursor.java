package dev.staffetta.store.snapshot;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.staffetta.store.api.StoreException;
import dev.staffetta.store.keys.KeyValueScan;
import dev.staffetta.store.keys.StoreKeys;
import dev.staffetta.store.proto.SnapshotChunk;
import dev.staffetta.store.proto.SnapshotPair;
import dev.staffetta.store.proto.SnapshotPairs;
import dev.staffetta.store.volume.ReplicaStore;
import dev.staffetta.store.volume.ReplicaView;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * Iterates, chunk by chunk, over all pairs of a replica as they were when it started. The last
 * chunk is kept, since the reply that carried it may have been lost. For one thread at a time.
 */
final class SnapshotCursor implements AutoCloseable {
  private final ReplicaView view;
  private final int chunkBytes;
  private final KeyValueScan scan;
  private final boolean hasChecksumsOnly;
  private final long bytesInAll;
  private long bytesSoFar;
  private final CRC32C whole = new CRC32C();

  /** A pair that did not fit into the last chunk. */
  private Optional<KeyValueScan.Pair> next;

  /** Of the last entry in the pairs, which the first pair says. */
  private final long term;

  private final long index;

  private SnapshotChunk last = SnapshotChunk.getDefaultInstance();
  private long nextNumber;
  private boolean closed;

  /**
   * Begins.
   *
   * @param chunkBytes up to which pairs are put into one chunk; one that is larger goes alone
   * @param hasChecksumsOnly whether checksums stand in for the bytes of contents
   */
  SnapshotCursor(ReplicaStore store, int chunkBytes, boolean hasChecksumsOnly) {
    this.chunkBytes = chunkBytes;
    this.hasChecksumsOnly = hasChecksumsOnly;
    long volumeBytes = store.liveVolumeBytes();
    this.bytesInAll = store.levelDbBytes() + volumeBytes;
    this.bytesSoFar = hasChecksumsOnly ? volumeBytes : 0;
    this.view = store.view();
    try {
      this.scan =
          hasChecksumsOnly ? view.scanChecksums(StoreKeys.all()) : view.scan(StoreKeys.all());
    } catch (RuntimeException | Error e) {
      view.close();
      throw e;
    }
    try {
      next = scan.hasNext() ? Optional.of(scan.next()) : Optional.empty();
      ByteBuffer applied =
          next.filter(pair -> Arrays.equals(pair.key(), StoreKeys.applied()))
              .map(pair -> ByteBuffer.wrap(pair.value()))
              .orElseThrow(() -> new StoreException("nothing was applied yet"));
      this.term = applied.getLong();
      this.index = applied.getLong();
    } catch (RuntimeException | Error e) {
      scan.close();
      view.close();
      throw e;
    }
  }

  /** Of the last entry that is in the pairs. */
  long index() {
    return index;
  }

  /** A chunk: the next, or the last again; empty: it is neither. */
  Optional<SnapshotChunk> chunk(long number) {
    if (closed) {
      return Optional.empty();
    }
    if (number == nextNumber && !last.getLast()) {
      last = read();
      nextNumber++;
    }
    return number == nextNumber - 1 ? Optional.of(last) : Optional.empty();
  }

  private SnapshotChunk read() {
    SnapshotPairs.Builder pairs = SnapshotPairs.newBuilder();

    long bytes = 0;
    while (next.isPresent()) {
      KeyValueScan.Pair pair = next.get();
      byte[] value = pair.value();
      long size = pair.key().length + (long) value.length;
      if (bytes > 0 && bytes + size > chunkBytes) {
        break;
      }
      bytes += size;

      pairs.addPairs(SnapshotPair.newBuilder().setKey(wrap(pair.key())).setValue(wrap(value)));
      next = scan.hasNext() ? Optional.of(scan.next()) : Optional.empty();
    }
    byte[] written = pairs.build().toByteArray();
    whole.update(written);
    boolean isLast = next.isEmpty();
    bytesSoFar = isLast ? bytesInAll : Math.min(bytesInAll, bytesSoFar + bytes);
    return SnapshotChunk.newBuilder()
        .setNumber(nextNumber)
        .setTerm(term)
        .setIndex(index)
        .setPairs(wrap(written))
        .setChecksum(checksum(written))
        .setLast(isLast)
        .setWholeChecksum(isLast ? (int) whole.getValue() : 0)
        .setBytesSoFar(bytesSoFar)
        .setBytesInAll(bytesInAll)
        .build();
  }

  /** As it stands beside a chunk's pairs. */
  static int checksum(byte[] pairs) {
    CRC32C crc = new CRC32C();
    crc.update(pairs);
    return (int) crc.getValue();
  }

  private static ByteString wrap(byte[] bytes) {
    return UnsafeByteOperations.unsafeWrap(bytes);
  }

  /** The state that it reads, from which a receiver of checksums fetches what it lacks. */
  ReplicaView view() {
    return view;
  }

  /** Lets go of what is no longer needed; the last chunk can still be had again. */
  void endScan() {
    scan.close();
    if (!hasChecksumsOnly) {
      view.close();
    }
  }

  @Override
  public void close() {
    closed = true;
    scan.close();
    view.close();
  }
}
