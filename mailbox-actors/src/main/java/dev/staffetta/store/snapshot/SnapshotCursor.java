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
 * chunk is kept, since the reply that carried it may have been lost. Not thread-safe.
 */
final class SnapshotCursor implements AutoCloseable {
  private final ReplicaView view;
  private final int maxChunkBytes;
  private final KeyValueScan scan;
  private final boolean hasChecksumsOnly;
  private final long totalBytes;
  private long bytesSoFar;
  private final CRC32C totalChecksum = new CRC32C();

  /** A pair that did not fit into the last chunk. */
  private Optional<KeyValueScan.Pair> nextPair;

  /** The term of the last log entry that the snapshot includes, as read from its first pair. */
  private final long term;

  private final long index;

  private SnapshotChunk lastChunk = SnapshotChunk.getDefaultInstance();
  private long nextChunkNumber;
  private boolean isClosed;

  /**
   * Opens a cursor on a replica.
   *
   * @param maxChunkBytes the size limit of a chunk; a larger pair gets a chunk of its own
   * @param hasChecksumsOnly whether checksums stand in for the bytes of contents
   */
  SnapshotCursor(ReplicaStore store, int maxChunkBytes, boolean hasChecksumsOnly) {
    this.maxChunkBytes = maxChunkBytes;
    this.hasChecksumsOnly = hasChecksumsOnly;
    long volumeBytes = store.liveVolumeBytes();
    this.totalBytes = store.levelDbBytes() + volumeBytes;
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
      nextPair = scan.hasNext() ? Optional.of(scan.next()) : Optional.empty();
      ByteBuffer applied =
          nextPair
              .filter(pair -> Arrays.equals(pair.key(), StoreKeys.applied()))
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

  /** The index of the last log entry that the snapshot includes. */
  long index() {
    return index;
  }

  /** Returns the next chunk, or the last one again; empty if the number is neither. */
  Optional<SnapshotChunk> chunk(long number) {
    if (isClosed) {
      return Optional.empty();
    }
    if (number == nextChunkNumber && !lastChunk.getLast()) {
      lastChunk = read();
      nextChunkNumber++;
    }
    return number == nextChunkNumber - 1 ? Optional.of(lastChunk) : Optional.empty();
  }

  private SnapshotChunk read() {
    SnapshotPairs.Builder pairs = SnapshotPairs.newBuilder();

    long bytes = 0;
    while (nextPair.isPresent()) {
      KeyValueScan.Pair pair = nextPair.get();
      byte[] value = pair.value();
      long size = pair.key().length + (long) value.length;
      if (bytes > 0 && bytes + size > maxChunkBytes) {
        break;
      }
      bytes += size;

      pairs.addPairs(SnapshotPair.newBuilder().setKey(wrap(pair.key())).setValue(wrap(value)));
      nextPair = scan.hasNext() ? Optional.of(scan.next()) : Optional.empty();
    }
    byte[] written = pairs.build().toByteArray();
    totalChecksum.update(written);
    boolean isLast = nextPair.isEmpty();
    bytesSoFar = isLast ? totalBytes : Math.min(totalBytes, bytesSoFar + bytes);
    return SnapshotChunk.newBuilder()
        .setNumber(nextChunkNumber)
        .setTerm(term)
        .setIndex(index)
        .setPairs(wrap(written))
        .setChecksum(checksum(written))
        .setLast(isLast)
        .setWholeChecksum(isLast ? (int) totalChecksum.getValue() : 0)
        .setBytesSoFar(bytesSoFar)
        .setBytesInAll(totalBytes)
        .build();
  }

  /** The CRC-32C that is sent with a chunk's pairs. */
  static int checksum(byte[] pairs) {
    CRC32C crc = new CRC32C();
    crc.update(pairs);
    return (int) crc.getValue();
  }

  private static ByteString wrap(byte[] bytes) {
    return UnsafeByteOperations.unsafeWrap(bytes);
  }

  /**
   * The view that this cursor reads, from which a receiver of checksums fetches the chunks it
   * lacks.
   */
  ReplicaView view() {
    return view;
  }

  /** Releases what is no longer needed after the last chunk, which can still be requested again. */
  void endScan() {
    scan.close();
    if (!hasChecksumsOnly) {
      view.close();
    }
  }

  @Override
  public void close() {
    isClosed = true;
    scan.close();
    view.close();
  }
}
