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
 * @param next the index of the entry that would follow the last complete one
 * @param end the offset at which the last complete entry ends; 0 if even the header is missing
 * @param isClean whether nothing follows that offset, and no entry is missing
 * @param lastBehind the index of the last complete entry after an incomplete one; empty if none was
 *     found
 */
public record RaftSegmentScan(long next, int end, boolean isClean, OptionalLong lastBehind) {
  private static final byte[] HEADER = "RaftLog1".getBytes(StandardCharsets.US_ASCII);
  private static final int CHECKSUM_BYTES = 4;
  private static final int MAX_VARINT_BYTES = 5;
  private static final long NO_INDEX = -1;

  /**
   * Scans a segment file.
   *
   * @param first the index of its first entry
   * @param last the index of its last entry, after which the file is ignored; empty for an open
   *     segment
   */
  public static RaftSegmentScan of(byte[] file, long first, OptionalLong last) {
    if (!Arrays.equals(file, 0, Math.min(HEADER.length, file.length), HEADER, 0, HEADER.length)) {
      boolean isClean = last.isEmpty() && onlyZeros(file, 0);
      return new RaftSegmentScan(first, 0, isClean, lastCompleteIndexFrom(file, HEADER.length));
    }
    int offset = HEADER.length;
    long next = first;
    while ((last.isEmpty() || next <= last.getAsLong())
        && completeEntryIndex(file, offset) == next) {
      offset = endOf(file, offset);
      next++;
    }
    boolean isClean = last.isEmpty() ? onlyZeros(file, offset) : next > last.getAsLong();
    return new RaftSegmentScan(
        next,
        offset,
        isClean,
        isClean ? OptionalLong.empty() : lastCompleteIndexFrom(file, offset));
  }

  /**
   * Finds the last complete entry by following the length prefixes, and stops where one is lost:
   * searching for entries would also find forged ones inside a message.
   */
  private static OptionalLong lastCompleteIndexFrom(byte[] file, int from) {
    OptionalLong last = OptionalLong.empty();
    for (int offset = from; offset >= 0; offset = endOf(file, offset)) {
      long index = completeEntryIndex(file, offset);
      if (index != NO_INDEX) {
        last = OptionalLong.of(index);
      }
    }
    return last;
  }

  /** The index of the entry at an offset, or -1 if it is incomplete. */
  private static long completeEntryIndex(byte[] file, int offset) {
    int end = endOf(file, offset);
    if (end < 0) {
      return NO_INDEX;
    }
    int length = end - CHECKSUM_BYTES - offset;
    CRC32C crc = new CRC32C();
    crc.update(file, offset, length);
    if ((int) crc.getValue() != ByteBuffer.wrap(file).getInt(offset + length)) {
      return NO_INDEX;
    }
    int begin = offset + varintBytes(file, offset);
    try {
      return RaftProtos.LogEntryProto.parseFrom(
              UnsafeByteOperations.unsafeWrap(file, begin, offset + length - begin))
          .getIndex();
    } catch (InvalidProtocolBufferException e) {
      return NO_INDEX;
    }
  }

  /**
   * The end offset of the entry at an offset, by its length prefix; -1 if no entry begins there, or
   * it extends past the file.
   */
  private static int endOf(byte[] file, int offset) {
    int varint = varintBytes(file, offset);
    if (varint < 0) {
      return -1;
    }
    long length = 0;
    for (int i = varint - 1; i >= 0; i--) {
      length = (length << 7) | (file[offset + i] & 0x7F);
    }
    long end = offset + varint + length + CHECKSUM_BYTES;
    return length == 0 || end > file.length ? -1 : (int) end;
  }

  private static int varintBytes(byte[] file, int offset) {
    for (int i = 0; i < MAX_VARINT_BYTES && offset + i < file.length; i++) {
      if (file[offset + i] >= 0) {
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
