package dev.staffetta.store.deleted;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import java.nio.ByteBuffer;
import java.util.Optional;

/** Decodes the values of {@link UndeleteKeys}. */
public final class StoredValues {
  private StoredValues() {}

  public static <T> T parse(Parser<T> parser, byte[] value) {
    try {
      return parser.parseFrom(value);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("a record of deleted mail cannot be read", e);
    }
  }

  /** Decodes the value of a counter key; an absent key counts as 0. */
  public static long counter(Optional<byte[]> value) {
    return value.map(bytes -> ByteBuffer.wrap(bytes).getLong()).orElse(0L);
  }
}
