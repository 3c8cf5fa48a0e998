package dev.staffetta.jmap.mail.index;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;

/** Encodes integers in as few bytes as they need: 7 bits per byte, least significant first. */
final class VarintCodec {
  private VarintCodec() {}

  static void write(ByteArrayOutputStream to, long value) {
    long left = value;
    while ((left & ~0x7FL) != 0) {
      to.write((int) (left & 0x7F) | 0x80);
      left >>>= 7;
    }
    to.write((int) left);
  }

  /** Throws IllegalArgumentException where there is none. */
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
}
