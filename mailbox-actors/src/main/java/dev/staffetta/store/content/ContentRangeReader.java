package dev.staffetta.store.content;

import dev.staffetta.model.ContentId;
import dev.staffetta.model.Refusal;
import dev.staffetta.ports.ContentStore;
import dev.staffetta.ports.ContentStore.SmallRange;
import dev.staffetta.store.content.proto.StoredContent;
import dev.staffetta.store.keys.ReplicaReader;
import dev.staffetta.store.keys.StoreKeys;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.util.ByteString;

/**
 * Reads byte ranges of contents, from a replica or from collected values: ranges of their chunks,
 * and of the headers that are stored separately.
 */
final class ContentRangeReader {
  private ContentRangeReader() {}

  /** The chunks that a stretch lies in; none, where it is had without them. */
  static Stream<byte[]> chunkKeys(ReplicaReader reader, SmallRange stretch) {
    boolean isThere = reader.get(StoreKeys.content(stretch.content())).isPresent();
    boolean isHadWithout =
        stretch.isOfHeader() && reader.get(StoreKeys.header(stretch.content())).isPresent();
    if (!isThere || isHadWithout) {
      return Stream.empty();
    }
    StoredContent head = ContentMetadataReader.head(reader, stretch.content());
    long from = Math.max(0, stretch.offset());
    long to =
        Math.min(head.getSize(), from + Math.min(stretch.length(), ContentStore.MAX_SMALL_BYTES));
    if (from >= to) {
      return Stream.empty();
    }
    int chunkBytes = head.getChunkBytes();
    return IntStream.rangeClosed((int) (from / chunkBytes), (int) ((to - 1) / chunkBytes))
        .mapToObj(number -> StoreKeys.chunk(stretch.content(), number));
  }

  /** A stretch; empty where the content does not exist. */
  static Optional<ByteString> existing(ReplicaReader reader, SmallRange stretch) {
    try {
      return inHeader(ContentRangeScanner.unread(reader, StoreKeys::header), stretch)
          .or(() -> Optional.of(small(reader, stretch)));
    } catch (Refusal refusal) {
      if (refusal.code() == Refusal.Code.NONEXISTENT) {
        return Optional.empty();
      }
      throw refusal;
    }
  }

  /** Stretches of contents that came one after the other, mostly. */
  static List<ByteString> small(ReplicaReader reader, List<SmallRange> stretches) {
    ContentRangeScanner headers =
        ContentRangeScanner.read(reader, ofHeaders(stretches), StoreKeys::header);
    List<Optional<ByteString>> inHeaders = new ArrayList<>(stretches.size());
    List<ContentId> others = new ArrayList<>();
    for (SmallRange stretch : stretches) {
      Optional<ByteString> inHeader = inHeader(headers, stretch);
      inHeaders.add(inHeader);
      if (inHeader.isEmpty() && isInFirstChunk(stretch)) {
        others.add(stretch.content());
      }
    }
    ContentRangeScanner beginnings =
        ContentRangeScanner.read(reader, others, ContentRangeReader::firstChunk);
    List<ByteString> read = new ArrayList<>(stretches.size());
    for (int i = 0; i < stretches.size(); i++) {
      Optional<ByteString> inHeader = inHeaders.get(i);
      read.add(inHeader.isPresent() ? inHeader.get() : small(reader, beginnings, stretches.get(i)));
    }
    return read;
  }

  private static byte[] firstChunk(ContentId content) {
    return StoreKeys.chunk(content, 0);
  }

  private static ContentRangeScanner unread(ReplicaReader reader) {
    return ContentRangeScanner.unread(reader, ContentRangeReader::firstChunk);
  }

  private static boolean isInFirstChunk(SmallRange stretch) {
    return stretch.offset() >= 0
        && stretch.offset() + stretch.length() <= ContentBatchWriter.CHUNK_BYTES;
  }

  /** The contents of stretches that are of headers. */
  static List<ContentId> ofHeaders(List<SmallRange> stretches) {
    return stretches.stream().filter(SmallRange::isOfHeader).map(SmallRange::content).toList();
  }

  /** A stretch from the header that is stored apart; empty if it is not there. */
  private static Optional<ByteString> inHeader(ContentRangeScanner headers, SmallRange stretch) {
    long end = stretch.offset() + stretch.length();
    return (stretch.isOfHeader() ? headers.get(stretch.content()) : Optional.<byte[]>empty())
        .filter(header -> stretch.offset() >= 0 && end <= header.length)
        .map(header -> part(header, (int) stretch.offset(), (int) end));
  }

  /** A stretch that may lie anywhere. */
  static ByteString small(ReplicaReader reader, SmallRange stretch) {
    return small(reader, unread(reader), stretch);
  }

  private static ByteString small(
      ReplicaReader reader, ContentRangeScanner beginnings, SmallRange stretch) {
    // Most messages are one chunk: when that has all of it, nothing else needs to be read.
    if (isInFirstChunk(stretch)) {
      int end = (int) stretch.offset() + stretch.length();
      Optional<byte[]> first = beginnings.get(stretch.content());
      if (first.isPresent() && first.get().length >= end) {
        return part(first.get(), (int) stretch.offset(), end);
      }
    }
    StoredContent head = ContentMetadataReader.head(reader, stretch.content());
    long from = Math.max(0, stretch.offset());
    long to =
        Math.min(head.getSize(), from + Math.min(stretch.length(), ContentStore.MAX_SMALL_BYTES));
    ByteString bytes = ByteString.emptyByteString();
    while (from < to) {
      int number = (int) (from / head.getChunkBytes());
      ByteString some = slice(chunk(reader, stretch.content(), number), number, head, from, to);
      bytes = bytes.concat(some);
      from += some.size();
    }
    return bytes;
  }

  /** Part of a chunk; if it is a small one, the rest does not stay in memory with it. */
  private static ByteString part(byte[] chunk, int from, int to) {
    return to - from < chunk.length / 2
        ? ByteString.fromArrayUnsafe(Arrays.copyOfRange(chunk, from, to))
        : ByteString.fromArrayUnsafe(chunk, from, to - from);
  }

  /** What of a chunk lies in the stretch between two offsets of the content. */
  static ByteString slice(ByteString chunk, int number, StoredContent head, long from, long to) {
    long start = (long) number * head.getChunkBytes();
    return chunk.slice((int) Math.max(0, from - start), (int) Math.min(chunk.size(), to - start));
  }

  /** A whole chunk. */
  static ByteString chunk(ReplicaReader reader, ContentId content, int number) {
    return ByteString.fromArrayUnsafe(
        reader
            .get(StoreKeys.chunk(content, number))
            .orElseThrow(
                () -> ContentMetadataReader.missing("chunk " + number + " of content " + content)));
  }
}
