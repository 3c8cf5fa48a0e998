package dev.staffetta.mailbox;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import dev.staffetta.mailbox.proto.MailboxProto.Head;
import java.io.IOException;
import java.util.List;

/**
 * Decodes a {@code Head} of {@code mailbox.proto}. Nearly all of a busy mailbox's head is the
 * {@link AppendDeduplicationIndex}, which only an append needs; those entries are skipped here, and
 * decoded on first use.
 */
final class SnapshotRootDecoder {
  private static final int PLACED_TAG =
      (Head.PLACED_FIELD_NUMBER << 3) | WireFormat.WIRETYPE_LENGTH_DELIMITED;

  private SnapshotRootDecoder() {}

  /**
   * Decodes a snapshot root.
   *
   * @throws IOException if the bytes are not a root
   */
  static MailboxSnapshotRoot decode(byte[] bytes) throws IOException {
    int first = firstEntry(bytes);
    AppendDeduplicationIndex recentAppends = AppendDeduplicationIndex.NONE;
    int at = first;
    while (isEntry(bytes, at)) {
      int from = at;
      int count = 0;
      for (; count < AppendDeduplicationIndex.CHUNK_SIZE && isEntry(bytes, at); count++) {
        at += 2 + bytes[at + 1];
      }
      int length = at - from;
      recentAppends = recentAppends.plusChunk(count, () -> entries(bytes, from, length));
    }
    if (at > bytes.length) {
      throw new IOException("the last entry is truncated");
    }
    Head rest =
        Head.newBuilder()
            .mergeFrom(bytes, 0, first)
            .mergeFrom(bytes, at, bytes.length - at)
            .build();
    return MailboxSnapshotCodec.head(rest, recentAppends.plusAll(entries(rest)));
  }

  /** The offset of the first entry; the length if there is none. */
  private static int firstEntry(byte[] bytes) throws IOException {
    CodedInputStream in = CodedInputStream.newInstance(bytes);
    int at = 0;
    for (int tag = in.readTag(); tag != 0 && tag != PLACED_TAG; tag = in.readTag()) {
      in.skipField(tag);
      at = in.getTotalBytesRead();
    }
    return at;
  }

  /** Whether a deduplication entry starts at this offset. Its tag and length take one byte each. */
  private static boolean isEntry(byte[] bytes, int at) {
    return at + 1 < bytes.length && bytes[at] == PLACED_TAG && bytes[at + 1] >= 0;
  }

  private static List<AppendDeduplicationIndex.Entry> entries(byte[] bytes, int from, int length) {
    try {
      return entries(Head.parser().parseFrom(bytes, from, length));
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("the recent appends in a snapshot are damaged", e);
    }
  }

  private static List<AppendDeduplicationIndex.Entry> entries(Head head) {
    return head.getPlacedList().stream()
        .map(
            entry ->
                new AppendDeduplicationIndex.Entry(
                    MailboxChangeCodec.id(entry.getContent()), entry.getUid()))
        .toList();
  }
}
