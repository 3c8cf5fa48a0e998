package dev.staffetta.store.leveldb;

import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Reads the records of a file in LevelDB's log format, one block at a time. Write-ahead logs and
 * the manifest have this format. At the end of a file that is still written, reading can be tried
 * again later. Not thread-safe.
 */
final class LevelDbLogReader implements Closeable {
  private static final int BLOCK_BYTES = 32 << 10;

  /** Checksum (4), length (2), type (1). */
  private static final int HEADER_BYTES = 7;

  private static final int TYPE_FULL = 1;
  private static final int TYPE_FIRST = 2;
  private static final int TYPE_MIDDLE = 3;
  private static final int TYPE_LAST = 4;

  private final RandomAccessFile file;
  private final byte[] block = new byte[BLOCK_BYTES];
  private final ByteBuffer blockView = ByteBuffer.wrap(block).order(ByteOrder.LITTLE_ENDIAN);
  private long blockStart = -1;
  private int blockLength;
  private long position;
  private long stopOffset;

  LevelDbLogReader(Path path) throws IOException {
    this.file = new RandomAccessFile(path.toFile(), "r");
  }

  /** The next record; empty if no complete one follows. */
  Optional<byte[]> next() throws IOException {
    ByteArrayOutputStream record = new ByteArrayOutputStream();
    return read(record) ? Optional.of(record.toByteArray()) : Optional.empty();
  }

  /** Checks and skips all complete records, and returns their number. */
  long skipAll() throws IOException {
    long count = 0;
    while (read(OutputStream.nullOutputStream())) {
      count++;
    }
    return count;
  }

  /** The offset after the last complete record that was read. */
  long position() {
    return position;
  }

  /** The offset at which reading could not continue. */
  long stoppedAt() {
    return stopOffset;
  }

  /** Whether nothing, or only zeros, follow the last record that was read. */
  boolean endsCleanly() throws IOException {
    return isZeroFrom(position);
  }

  /**
   * Whether another record begins after the offset at which reading stopped. Every offset is tried,
   * because the length of the unreadable record may be wrong.
   */
  boolean hasLaterRecord() throws IOException {
    long size = file.length();
    for (long fileOffset = stopOffset + 1; fileOffset < size; fileOffset++) {
      int offset = (int) (fileOffset % BLOCK_BYTES);
      load(fileOffset - offset);
      if (offset + HEADER_BYTES <= blockLength
          && (block[offset + 6] == TYPE_FULL || block[offset + 6] == TYPE_FIRST)) {
        int length = blockView.getShort(offset + 4) & 0xFFFF;
        if (offset + HEADER_BYTES + length <= blockLength
            && blockView.getInt(offset)
                == LevelDbFormat.maskedChecksum(block, offset + 6, length + 1)) {
          return true;
        }
      }
    }
    return false;
  }

  private boolean read(OutputStream record) throws IOException {
    long fileOffset = position;
    boolean isInRecord = false;
    while (true) {
      int offset = (int) (fileOffset % BLOCK_BYTES);
      if (BLOCK_BYTES - offset < HEADER_BYTES) {
        fileOffset += BLOCK_BYTES - offset;
        continue;
      }
      load(fileOffset - offset);
      if (offset + HEADER_BYTES > blockLength) {
        return stop(fileOffset);
      }
      int length = blockView.getShort(offset + 4) & 0xFFFF;
      int type = block[offset + 6];
      int end = offset + HEADER_BYTES + length;
      if (end > blockLength) {
        return stop(fileOffset);
      }
      boolean isInOrder =
          isInRecord
              ? type == TYPE_MIDDLE || type == TYPE_LAST
              : type == TYPE_FULL || type == TYPE_FIRST;
      if (!isInOrder
          || blockView.getInt(offset)
              != LevelDbFormat.maskedChecksum(block, offset + 6, length + 1)) {
        return stop(fileOffset);
      }
      record.write(block, offset + HEADER_BYTES, length);
      fileOffset += HEADER_BYTES + length;
      isInRecord = type == TYPE_FIRST || type == TYPE_MIDDLE;
      if (!isInRecord) {
        position = fileOffset;
        return true;
      }
    }
  }

  private boolean stop(long fileOffset) {
    stopOffset = fileOffset;
    // The block may have grown by the next attempt.
    blockStart = -1;
    return false;
  }

  private void load(long start) throws IOException {
    if (start == blockStart) {
      return;
    }
    file.seek(start);
    blockLength = 0;
    for (int read = 0; read >= 0 && blockLength < BLOCK_BYTES; blockLength += Math.max(0, read)) {
      read = file.read(block, blockLength, BLOCK_BYTES - blockLength);
    }
    blockStart = start;
  }

  private boolean isZeroFrom(long from) throws IOException {
    for (long start = from - from % BLOCK_BYTES; start < file.length(); start += BLOCK_BYTES) {
      load(start);
      for (int i = (int) Math.max(0, from - start); i < blockLength; i++) {
        if (block[i] != 0) {
          return false;
        }
      }
    }
    return true;
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
