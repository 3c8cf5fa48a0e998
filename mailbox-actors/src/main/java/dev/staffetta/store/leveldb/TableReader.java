package dev.staffetta.store.leveldb;

import dev.staffetta.store.disk.DamagedReplicaException;
import dev.staffetta.store.throttle.Throttle;
import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import org.iq80.snappy.Snappy;

/**
 * Reads a table file directly, with the old versions and deletions that LevelDB's API hides. The
 * format is in LevelDB's {@code doc/table_format.md}. Every method throws {@link
 * DamagedReplicaException} if a block does not match its checksum. Not thread-safe.
 */
final class TableReader implements Closeable {
  /**
   * One version of a key.
   *
   * @param value empty for a deletion
   */
  record Entry(ByteBuffer key, long sequenceNumber, Optional<ByteBuffer> value) {}

  private static final int FOOTER_BYTES = 48;
  private static final long MAGIC_NUMBER = 0xdb4775248b80fb57L;

  /** Compression type (1) and checksum (4). */
  private static final int BLOCK_TRAILER_BYTES = 5;

  private final Path path;
  private final RandomAccessFile file;
  private final long size;
  private final Block index;
  private Block block = new Block(ByteBuffer.allocate(0));

  /** Opens a table, and reads and verifies its index. */
  TableReader(Path path) throws IOException {
    this.path = path;
    this.file = new RandomAccessFile(path.toFile(), "r");
    try {
      this.size = file.length();
      ByteBuffer footer = littleEndian(read(size - FOOTER_BYTES, FOOTER_BYTES));
      if (footer.getLong(FOOTER_BYTES - Long.BYTES) != MAGIC_NUMBER) {
        throw damagedAt(size - Long.BYTES);
      }
      // The first block lists filters, which we do not use.
      readBlock(footer);
      this.index = readBlock(footer);
    } catch (IOException | RuntimeException e) {
      file.close();
      throw e;
    }
  }

  /** The next entry, by ascending key and then newest first; empty at the end. */
  Optional<Entry> next() throws IOException {
    while (!block.advance()) {
      if (!index.advance()) {
        return Optional.empty();
      }
      block = readBlock(index.value);
    }
    // A stored key ends with the entry's type (1) and sequence number (7).
    int keyLength = block.key.length - Long.BYTES;
    ByteBuffer key = littleEndian(block.key);
    long suffix = key.getLong(keyLength);
    return Optional.of(
        new Entry(
            key.limit(keyLength),
            suffix >>> Byte.SIZE,
            (byte) suffix == LevelDbFormat.TYPE_VALUE
                ? Optional.of(block.value)
                : Optional.empty()));
  }

  /** Verifies all remaining blocks. */
  void verifyBlocks(Throttle throttle) throws IOException {
    throttle.acquire(size);
    while (index.advance()) {
      readBlock(index.value);
    }
  }

  @Override
  public void close() throws IOException {
    file.close();
  }

  /** Reads the block whose offset and length are next in {@code handle}. */
  private Block readBlock(ByteBuffer handle) throws IOException {
    int offset = LevelDbFormat.readVarint(handle);
    int length = LevelDbFormat.readVarint(handle);
    byte[] bytes = read(offset, length + (long) BLOCK_TRAILER_BYTES);
    ByteBuffer stored = littleEndian(bytes);
    if (length < 0
        || stored.getInt(length + 1) != LevelDbFormat.maskedChecksum(bytes, 0, length + 1)) {
      throw damagedAt(offset);
    }
    boolean isCompressed = stored.get(length) != 0;
    ByteBuffer data =
        isCompressed ? littleEndian(Snappy.uncompress(bytes, 0, length)) : stored.limit(length);
    // The entries are followed by offsets for binary search, and their count.
    int offsets = data.getInt(data.limit() - Integer.BYTES);
    return new Block(data.limit(data.limit() - (offsets + 1) * Integer.BYTES));
  }

  private byte[] read(long offset, long length) throws IOException {
    if (offset < 0 || length < 0 || offset + length > size) {
      throw damagedAt(size);
    }
    byte[] bytes = new byte[(int) length];
    file.seek(offset);
    file.readFully(bytes);
    return bytes;
  }

  private static ByteBuffer littleEndian(byte[] bytes) {
    return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }

  private DamagedReplicaException damagedAt(long offset) {
    return new DamagedReplicaException(path + " is corrupt at byte " + offset);
  }

  /** A position in a block, whose keys omit the prefix that they share with the previous key. */
  private static final class Block {
    private final ByteBuffer entries;
    private byte[] key = new byte[0];
    private ByteBuffer value;

    Block(ByteBuffer entries) {
      this.entries = entries;
    }

    boolean advance() {
      if (!entries.hasRemaining()) {
        return false;
      }
      int sharedLength = LevelDbFormat.readVarint(entries);
      int ownLength = LevelDbFormat.readVarint(entries);
      int valueLength = LevelDbFormat.readVarint(entries);
      key = Arrays.copyOf(key, sharedLength + ownLength);
      entries.get(key, sharedLength, ownLength);
      value = LevelDbFormat.take(entries, valueLength);
      return true;
    }
  }
}
