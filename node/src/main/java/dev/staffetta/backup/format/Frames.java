package dev.staffetta.backup.format;

import com.google.common.primitives.Bytes;
import com.google.common.primitives.Ints;
import com.google.protobuf.ByteString;

/** The frame format of packs. A blob is a sequence of encrypted frames. */
public final class Frames {
  /** A message or page is split into frames of at most this many bytes before compression. */
  public static final int DATA_BYTES = 1 << 20;

  static final byte RAW = 0;
  static final byte ZSTD = 1;

  private Frames() {}

  /** The associated data, which ties a frame to its blob and its place in it. */
  static byte[] label(ByteString blob, int number) {
    return Bytes.concat(blob.toByteArray(), Ints.toByteArray(number));
  }
}
