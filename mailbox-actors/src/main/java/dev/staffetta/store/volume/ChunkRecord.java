package dev.staffetta.store.volume;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.staffetta.store.encryption.KeyRing;
import dev.staffetta.store.proto.CompressedValue;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * A chunk as it is stored in a volume and sent between replicas. A volume is a sequence of these.
 *
 * <pre>
 * CRC-32C of all that follows (4)   size of the record (4)   encoding (1)
 * length (4) and CRC-32C (4) of the plain bytes   key (21)   payload
 * </pre>
 *
 * <p>A placeholder has no payload. It stands for a chunk that the source of a transfer could not
 * read, until another replica supplies it.
 *
 * <p>In an encrypted volume, the encoding is followed by the ciphertext of a whole such record,
 * because the checksum of the plain bytes would confirm a guess of them. Only {@link VolumeFiles}
 * and its visitors see that form; records are sent to other replicas decrypted.
 */
public final class ChunkRecord {
  static final int HEADER_BYTES = 38;

  private static final int SIZE_OFFSET = 4;
  private static final int ENCODING_OFFSET = 8;
  private static final int CHECKSUM_OFFSET = 9;
  private static final int KEY_OFFSET = 17;

  private static final byte ENCODING_PLAIN = 0;
  private static final byte ENCODING_ZSTD = 1;
  private static final byte ENCODING_PLACEHOLDER = 2;
  private static final byte ENCODING_ENCRYPTED = 3;

  private static final int CIPHERTEXT_OFFSET = ENCODING_OFFSET + 1;
  private static final byte[] CONTEXT = "volume".getBytes(StandardCharsets.UTF_8);

  /** The encoded record; the array may be longer than the record. */
  private final byte[] bytes;

  private final int size;

  private ChunkRecord(byte[] bytes, int size) {
    this.bytes = bytes;
    this.size = size;
  }

  /** Encodes a chunk, compressed unless that gains nothing. */
  public static ChunkRecord of(byte[] key, byte[] value) {
    byte[] bytes = new byte[HEADER_BYTES + ChunkCompression.maxCompressedBytes(value.length)];
    int compressed = ChunkCompression.compress(value, 0, value.length, bytes, HEADER_BYTES);
    if (compressed < value.length) {
      return withHeader(bytes, compressed, ENCODING_ZSTD, key, ChunkChecksum.of(value));
    }
    System.arraycopy(value, 0, bytes, HEADER_BYTES, value.length);
    return withHeader(bytes, value.length, ENCODING_PLAIN, key, ChunkChecksum.of(value));
  }

  /** Wraps a payload that {@link ChunkCompression#compressIfShorter} has made. */
  static ChunkRecord ofPayload(byte[] key, ChunkChecksum checksum, ByteString payload) {
    byte[] bytes = new byte[HEADER_BYTES + payload.size()];
    payload.copyTo(bytes, HEADER_BYTES);
    return withHeader(
        bytes,
        payload.size(),
        payload.size() == checksum.length() ? ENCODING_PLAIN : ENCODING_ZSTD,
        key,
        checksum);
  }

  public static ChunkRecord placeholder(ChunkVersion chunk) {
    return withHeader(
        new byte[HEADER_BYTES], 0, ENCODING_PLACEHOLDER, chunk.key(), chunk.checksum());
  }

  private static ChunkRecord withHeader(
      byte[] bytes, int payloadBytes, byte encoding, byte[] key, ChunkChecksum checksum) {
    int size = HEADER_BYTES + payloadBytes;
    ByteBuffer record = ByteBuffer.wrap(bytes).position(SIZE_OFFSET);
    record.putInt(size).put(encoding).putLong(checksum.toLong()).put(key);
    record.putInt(0, crc(bytes, size));
    return new ChunkRecord(bytes, size);
  }

  /** Parses a record; empty unless the bytes are exactly one intact record. */
  public static Optional<ChunkRecord> parse(byte[] bytes) {
    boolean isIntact =
        bytes.length >= HEADER_BYTES
            && sizeIn(bytes) == bytes.length
            && ByteBuffer.wrap(bytes).getInt(0) == crc(bytes, bytes.length);
    return isIntact ? Optional.of(new ChunkRecord(bytes, bytes.length)) : Optional.empty();
  }

  /** The size that a record's header states; not verified. */
  static int sizeIn(byte[] header) {
    return ByteBuffer.wrap(header).getInt(SIZE_OFFSET);
  }

  private static int crc(byte[] bytes, int size) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, SIZE_OFFSET, size - SIZE_OFFSET);
    return (int) crc.getValue();
  }

  public ChunkVersion version() {
    return ChunkVersion.of(
        Arrays.copyOfRange(bytes, KEY_OFFSET, HEADER_BYTES),
        ChunkChecksum.fromLong(ByteBuffer.wrap(bytes).getLong(CHECKSUM_OFFSET)));
  }

  public int size() {
    return size;
  }

  /** The encoded record, which must not be modified. */
  public ByteBuffer encoded() {
    return ByteBuffer.wrap(bytes, 0, size);
  }

  boolean isPlaceholder() {
    return bytes[ENCODING_OFFSET] == ENCODING_PLACEHOLDER;
  }

  /** The record as a volume with this key stores it. A placeholder only loses its checksum. */
  ChunkRecord encrypt(KeyRing ring, int key) {
    if (key == KeyRing.PLAIN) {
      return this;
    }
    if (isPlaceholder()) {
      return placeholder(ChunkVersion.of(version().key(), new ChunkChecksum(0, 0)));
    }
    byte[] ciphertext =
        ring.encrypt(key, bytes.length == size ? bytes : Arrays.copyOf(bytes, size), CONTEXT);
    byte[] stored = new byte[CIPHERTEXT_OFFSET + ciphertext.length];
    ByteBuffer record = ByteBuffer.wrap(stored).position(SIZE_OFFSET);
    record.putInt(stored.length).put(ENCODING_ENCRYPTED).put(ciphertext);
    record.putInt(0, crc(stored, stored.length));
    return new ChunkRecord(stored, stored.length);
  }

  /** The inverse of {@link #encrypt}; empty if the ciphertext has been altered. */
  Optional<ChunkRecord> decrypt(KeyRing ring) {
    return bytes[ENCODING_OFFSET] == ENCODING_ENCRYPTED
        ? ring.decrypt(bytes, CIPHERTEXT_OFFSET, size - CIPHERTEXT_OFFSET, CONTEXT)
            .map(plain -> new ChunkRecord(plain, plain.length))
        : Optional.of(this);
  }

  void writeTo(OutputStream out) throws IOException {
    out.write(bytes, 0, size);
  }

  /** The payload as a log entry would have it; empty for a placeholder. */
  Optional<CompressedValue> compressedValue() {
    ChunkChecksum checksum = version().checksum();
    return isPlaceholder()
        ? Optional.empty()
        : Optional.of(
            CompressedValue.newBuilder()
                .setLength(checksum.length())
                .setCrc(checksum.crc())
                .setPayload(
                    UnsafeByteOperations.unsafeWrap(bytes, HEADER_BYTES, size - HEADER_BYTES))
                .build());
  }

  /** The plain bytes; empty for a placeholder, or if they do not match their checksum. */
  public Optional<byte[]> value() {
    ChunkChecksum expected = version().checksum();
    Optional<byte[]> plain =
        switch (bytes[ENCODING_OFFSET]) {
          case ENCODING_PLAIN -> Optional.of(Arrays.copyOfRange(bytes, HEADER_BYTES, size));
          case ENCODING_ZSTD ->
              ChunkCompression.decompress(bytes, HEADER_BYTES, size, expected.length());
          default -> Optional.empty();
        };
    return plain.filter(value -> ChunkChecksum.of(value).equals(expected));
  }
}
