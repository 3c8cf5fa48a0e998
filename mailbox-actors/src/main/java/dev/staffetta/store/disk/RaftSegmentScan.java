package dev.staffetta.store.disk;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos;
import org.apache.ratis.server.protocol.TermIndex;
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
 * @param lastTerm the term of the last complete entry; empty if there is none
 * @param isRotten whether the first incomplete entry was written in full, and has changed since. A
 *     write that a crash interrupts leaves whole sectors of zeros instead, or a shorter file.
 */
public record RaftSegmentScan(
    long next,
    int end,
    boolean isClean,
    OptionalLong lastBehind,
    OptionalLong lastTerm,
    boolean isRotten) {
  private static final byte[] HEADER = "RaftLog1".getBytes(StandardCharsets.US_ASCII);
  private static final int CHECKSUM_BYTES = 4;
  private static final int MAX_VARINT_BYTES = 5;
  private static final int SECTOR_BYTES = 512;

  /**
   * Scans a segment file.
   *
   * @param first the index of its first entry
   * @param last the index of its last entry, after which the file is ignored; empty for an open
   *     segment
   */
  public static RaftSegmentScan of(byte[] file, long first, OptionalLong last) {
    if (!Arrays.equals(file, 0, Math.min(HEADER.length, file.length), HEADER, 0, HEADER.length)) {
      return new RaftSegmentScan(
          first,
          0,
          last.isEmpty() && onlyZeros(file, 0, file.length),
          lastCompleteIndexFrom(file, HEADER.length),
          OptionalLong.empty(),
          completeEntry(file, HEADER.length).isPresent());
    }
    int offset = HEADER.length;
    long next = first;
    OptionalLong lastTerm = OptionalLong.empty();
    while (next <= last.orElse(Long.MAX_VALUE)) {
      Optional<TermIndex> entry = completeEntry(file, offset);
      if (entry.isEmpty() || entry.get().getIndex() != next) {
        break;
      }
      lastTerm = OptionalLong.of(entry.get().getTerm());
      offset = endOf(file, offset);
      next++;
    }
    boolean isClean =
        last.isEmpty() ? onlyZeros(file, offset, file.length) : next > last.getAsLong();
    return new RaftSegmentScan(
        next,
        offset,
        isClean,
        isClean ? OptionalLong.empty() : lastCompleteIndexFrom(file, offset),
        lastTerm,
        !isClean && isWrittenInFull(file, offset));
  }

  private static boolean isWrittenInFull(byte[] file, int offset) {
    int end = endOf(file, offset);
    for (int sector = (offset / SECTOR_BYTES + 1) * SECTOR_BYTES;
        sector < end;
        sector += SECTOR_BYTES) {
      if (onlyZeros(file, sector, Math.min(sector + SECTOR_BYTES, file.length))) {
        return false;
      }
    }
    return end >= 0;
  }

  /**
   * Finds the last complete entry by following the length prefixes, and stops where one is lost:
   * searching for entries would also find forged ones inside a message.
   */
  private static OptionalLong lastCompleteIndexFrom(byte[] file, int from) {
    OptionalLong last = OptionalLong.empty();
    for (int offset = from; offset >= 0; offset = endOf(file, offset)) {
      Optional<TermIndex> entry = completeEntry(file, offset);
      if (entry.isPresent()) {
        last = OptionalLong.of(entry.get().getIndex());
      }
    }
    return last;
  }

  /** The entry at an offset; empty if it is incomplete. */
  private static Optional<TermIndex> completeEntry(byte[] file, int offset) {
    int end = endOf(file, offset);
    if (end < 0) {
      return Optional.empty();
    }
    int length = end - CHECKSUM_BYTES - offset;
    CRC32C crc = new CRC32C();
    crc.update(file, offset, length);
    if ((int) crc.getValue() != ByteBuffer.wrap(file).getInt(offset + length)) {
      return Optional.empty();
    }
    int begin = offset + varintBytes(file, offset);
    try {
      return Optional.of(
          TermIndex.valueOf(
              RaftProtos.LogEntryProto.parseFrom(
                  UnsafeByteOperations.unsafeWrap(file, begin, offset + length - begin))));
    } catch (InvalidProtocolBufferException e) {
      return Optional.empty();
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

  private static boolean onlyZeros(byte[] bytes, int from, int to) {
    for (int i = from; i < to; i++) {
      if (bytes[i] != 0) {
        return false;
      }
    }
    return true;
  }
}
