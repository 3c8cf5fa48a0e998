package dev.staffetta.store.disk;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.OptionalLong;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/**
 * How much of a Raft log segment is readable. Ratis writes a header, then entries without gaps,
 * then zeros up to the preallocated size; an entry is its length as a varint, its bytes, and the
 * CRC-32C of both.
 *
 * @param next the index of the entry that would follow the last whole one
 * @param end where the last whole entry ends; 0: not even the header is there
 * @param isClean whether nothing is behind that, and nothing is missing
 * @param lastBehind the last whole entry that is behind one which is not; empty: none was found
 */
public record RaftSegmentScan(long next, int end, boolean isClean, OptionalLong lastBehind) {
  private static final byte[] HEADER = "RaftLog1".getBytes(StandardCharsets.US_ASCII);
  private static final int CHECKSUM_BYTES = 4;
  private static final int MAX_VARINT_BYTES = 5;
  private static final long NONE = -1;

  /**
   * Reads a file.
   *
   * @param first the index of its first entry
   * @param last that of its last; what is behind it does not count. Empty: it was still written
   */
  public static RaftSegmentScan of(byte[] file, long first, OptionalLong last) {
    if (!Arrays.equals(file, 0, Math.min(HEADER.length, file.length), HEADER, 0, HEADER.length)) {
      boolean isClean = last.isEmpty() && onlyZeros(file, 0);
      return new RaftSegmentScan(first, 0, isClean, lastFrom(file, HEADER.length));
    }
    int at = HEADER.length;
    long next = first;
    while ((last.isEmpty() || next <= last.getAsLong()) && wholeEntry(file, at) == next) {
      at = endOf(file, at);
      next++;
    }
    boolean isClean = last.isEmpty() ? onlyZeros(file, at) : next > last.getAsLong();
    return new RaftSegmentScan(
        next, at, isClean, isClean ? OptionalLong.empty() : lastFrom(file, at));
  }

  /**
   * Goes from length to length. Where one is lost the way ends: to look for what might be an entry
   * would find those that somebody wrote into a message.
   */
  private static OptionalLong lastFrom(byte[] file, int from) {
    OptionalLong last = OptionalLong.empty();
    for (int at = from; at >= 0; at = endOf(file, at)) {
      long index = wholeEntry(file, at);
      if (index != NONE) {
        last = OptionalLong.of(index);
      }
    }
    return last;
  }

  /** The index of the entry that begins there, if it is whole. */
  private static long wholeEntry(byte[] file, int at) {
    int end = endOf(file, at);
    if (end < 0) {
      return NONE;
    }
    int length = end - CHECKSUM_BYTES - at;
    CRC32C crc = new CRC32C();
    crc.update(file, at, length);
    if ((int) crc.getValue() != ByteBuffer.wrap(file).getInt(at + length)) {
      return NONE;
    }
    int begin = at + varintBytes(file, at);
    try {
      return RaftProtos.LogEntryProto.parseFrom(
              UnsafeByteOperations.unsafeWrap(file, begin, at + length - begin))
          .getIndex();
    } catch (InvalidProtocolBufferException e) {
      return NONE;
    }
  }

  /** Where an entry ends by its length; -1: none begins there, or it is longer than the file. */
  private static int endOf(byte[] file, int at) {
    int varint = varintBytes(file, at);
    if (varint < 0) {
      return -1;
    }
    long length = 0;
    for (int i = varint - 1; i >= 0; i--) {
      length = (length << 7) | (file[at + i] & 0x7F);
    }
    long end = at + varint + length + CHECKSUM_BYTES;
    return length == 0 || end > file.length ? -1 : (int) end;
  }

  private static int varintBytes(byte[] file, int at) {
    for (int i = 0; i < MAX_VARINT_BYTES && at + i < file.length; i++) {
      if (file[at + i] >= 0) {
        return i + 1;
      }
    }
    return -1;
  }

  private static boolean onlyZeros(byte[] bytes, int from) {
    for (int i = from; i < bytes.length; i++) {
      if (bytes[i] != 0) {
        return false;
      }
    }
    return true;
  }
}
