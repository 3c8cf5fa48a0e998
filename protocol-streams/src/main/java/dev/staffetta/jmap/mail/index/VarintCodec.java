package dev.staffetta.jmap.mail.index;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;

/** Encodes integers in as few bytes as they need: 7 bits per byte, least significant first. */
final class VarintCodec {
  private VarintCodec() {}

  static void write(ByteArrayOutputStream to, long value) {
    long remaining = value;
    while ((remaining & ~0x7FL) != 0) {
      to.write((int) (remaining & 0x7F) | 0x80);
      remaining >>>= 7;
    }
    to.write((int) remaining);
  }

  /** Reads a varint; throws IllegalArgumentException if it is longer than 64 bits. */
  static long read(ByteBuffer from) {
    long value = 0;
    for (int shift = 0; shift < Long.SIZE; shift += 7) {
      byte next = from.get();
      value |= (long) (next & 0x7F) << shift;
      if (next >= 0) {
        return value;
      }
    }
    throw new IllegalArgumentException("varint longer than 64 bits");
  }

  static int readInt(ByteBuffer from) {
    return (int) read(from);
  }

  /** Reads the number of items that follow; throws IllegalArgumentException if they cannot. */
  static int readLength(ByteBuffer from) {
    long length = read(from);
    if (length < 0 || length > from.remaining()) {
      throw new IllegalArgumentException("a length exceeds the remaining bytes");
    }
    return (int) length;
  }

  /** Writes bytes after their length. */
  static void writeBytes(ByteArrayOutputStream to, byte[] bytes) {
    write(to, bytes.length);
    to.writeBytes(bytes);
  }

  static byte[] readBytes(ByteBuffer from) {
    byte[] bytes = new byte[readLength(from)];
    from.get(bytes);
    return bytes;
  }

  /** Writes ascending numbers as their count and differences. */
  static void writeAscending(ByteArrayOutputStream to, long[] values) {
    write(to, values.length);
    for (int i = 0; i < values.length; i++) {
      write(to, values[i] - (i == 0 ? 0 : values[i - 1]));
    }
  }

  static long[] readAscending(ByteBuffer from) {
    long[] values = new long[readLength(from)];
    for (int i = 0; i < values.length; i++) {
      values[i] = read(from) + (i == 0 ? 0 : values[i - 1]);
    }
    return values;
  }
}
