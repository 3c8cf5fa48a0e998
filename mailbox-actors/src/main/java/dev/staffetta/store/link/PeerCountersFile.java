package dev.staffetta.store.link;

import dev.staffetta.store.disk.DurableFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * Stores {@link PeerCounters} as {@code length (4 bytes) · CRC32C (4) · counters}, padded to whole
 * blocks. It is overwritten in place, which costs one fsync and works on a full disk.
 */
record PeerCountersFile(Path path) {
  private static final int HEADER_BYTES = 2 * Integer.BYTES;
  private static final int BLOCK_BYTES = 4096;

  /**
   * Returns empty if there is no file.
   *
   * @throws IOException if it is damaged or unreadable
   */
  Optional<PeerCounters> read() throws IOException {
    if (Files.notExists(path)) {
      return Optional.empty();
    }
    try (FileChannel channel = FileChannel.open(path, StandardOpenOption.WRITE)) {
      // The last process may have been killed between its write and its fsync.
      channel.force(false);
    }
    ByteBuffer file = ByteBuffer.wrap(Files.readAllBytes(path));
    int length = file.limit() < HEADER_BYTES ? -1 : file.getInt();
    if (length > 0 && length <= file.limit() - HEADER_BYTES) {
      byte[] counters = Arrays.copyOfRange(file.array(), HEADER_BYTES, HEADER_BYTES + length);
      if (file.getInt() == checksum(counters)) {
        return Optional.of(PeerCounters.decode(counters));
      }
    }
    throw new IOException("its checksum is wrong");
  }

  /** The counters are durable when it returns. */
  void write(PeerCounters counters) throws IOException {
    byte[] bytes = counters.encode();
    ByteBuffer file =
        ByteBuffer.allocate(((HEADER_BYTES + bytes.length) / BLOCK_BYTES + 1) * BLOCK_BYTES);
    file.putInt(bytes.length).putInt(checksum(bytes)).put(bytes).clear();
    if (Files.notExists(path)) {
      DurableFile.write(path, file.array());
      return;
    }
    try (FileChannel channel = FileChannel.open(path, StandardOpenOption.WRITE)) {
      while (file.hasRemaining()) {
        channel.write(file);
      }
      channel.force(false);
    }
  }

  private static int checksum(byte[] bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes);
    return (int) crc.getValue();
  }
}
