package dev.staffetta.store.volume;

import dev.staffetta.store.api.StoreException;
import dev.staffetta.store.proto.CompressedValue;

/** The value of a chunk in a log entry: plain, or compressed by the node that received it. */
public abstract sealed class ChunkValue {
  private ChunkValue() {}

  static ChunkValue of(byte[] plain) {
    return new Plain(plain);
  }

  public static ChunkValue of(CompressedValue compressed) {
    return new Compressed(compressed);
  }

  /** The plain bytes, which may have to be decompressed. */
  public abstract byte[] plain();

  abstract ChunkChecksum checksum();

  abstract ChunkRecord record(byte[] key);

  private static final class Plain extends ChunkValue {
    private final byte[] bytes;

    Plain(byte[] bytes) {
      this.bytes = bytes;
    }

    @Override
    public byte[] plain() {
      return bytes;
    }

    @Override
    ChunkChecksum checksum() {
      return ChunkChecksum.of(bytes);
    }

    @Override
    ChunkRecord record(byte[] key) {
      return ChunkRecord.of(key, bytes);
    }
  }

  private static final class Compressed extends ChunkValue {
    private final CompressedValue value;

    Compressed(CompressedValue value) {
      this.value = value;
    }

    @Override
    public byte[] plain() {
      return record(new byte[0])
          .value()
          .orElseThrow(() -> new StoreException("a chunk in the log does not match its checksum"));
    }

    @Override
    ChunkChecksum checksum() {
      return new ChunkChecksum(value.getLength(), value.getCrc());
    }

    @Override
    ChunkRecord record(byte[] key) {
      return ChunkRecord.ofPayload(key, checksum(), value.getPayload());
    }
  }
}
