package dev.staffetta.jmap.mail;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.staffetta.jmap.JmapCallContext;
import dev.staffetta.jmap.JmapJson;
import dev.staffetta.jmap.SetError;
import dev.staffetta.jmap.SetErrorException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.NotUsed;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * A message being composed: text, and blobs that are embedded in encoded form. Blob contents are
 * never held in memory in full.
 */
record ComposedMessage(List<Segment> pieces) {
  /** Octets that make whole lines of base64 (RFC 2045 6.8). */
  private static final int LINES = 57 * 1000;

  private static final Source<ByteString, NotUsed> LINE_END =
      Source.single(ByteString.fromString("\r\n"));

  /** A stretch of the message. */
  sealed interface Segment {}

  /** As it stands there. */
  record Text(ByteString bytes) implements Segment {}

  /**
   * What a blob holds.
   *
   * @param isEncoded in base64, in lines; else as it is
   */
  record Blob(String blobId, boolean isEncoded) implements Segment {}

  ComposedMessage {
    pieces = List.copyOf(pieces);
  }

  /**
   * The bytes; fails with {@link SetErrorException} when blobs are missing, and names all of them.
   */
  CompletionStage<Source<ByteString, NotUsed>> bytes(JmapCallContext context) {
    CompletionStage<List<Source<ByteString, NotUsed>>> all =
        CompletableFuture.completedStage(new ArrayList<>());
    List<String> missing = new ArrayList<>();
    AtomicLong room = new AtomicLong(context.settings().maxAttachmentsSizeInBytes());
    for (Segment piece : pieces) {
      if (piece instanceof Text text) {
        all = all.thenApply(list -> plus(list, Source.single(text.bytes())));
      } else {
        Blob wanted = (Blob) piece;
        all =
            all.thenCombine(
                EmailBlobReader.open(context, wanted.blobId()),
                (list, blob) -> {
                  if (blob.isEmpty()) {
                    missing.add(wanted.blobId());
                    return list;
                  }
                  Source<ByteString, NotUsed> bytes = blob.get().bytes();
                  return plus(
                      list,
                      wanted.isEncoded() ? base64(within(room, bytes)) : bytes.concat(LINE_END));
                });
      }
    }
    return all.thenApply(
        list -> {
          if (!missing.isEmpty()) {
            ObjectNode details = JmapJson.object();
            details.set("notFound", JmapJson.strings(missing));
            throw new SetErrorException(new SetError("blobNotFound", "blobs not found", details));
          }
          // A chain of concat stages would pass each chunk through a stage for every piece.
          return Source.from(list).flatMapConcat(source -> source);
        });
  }

  private static List<Source<ByteString, NotUsed>> plus(
      List<Source<ByteString, NotUsed>> list, Source<ByteString, NotUsed> one) {
    list.add(one);
    return list;
  }

  /** Counts an attachment against the advertised limit (RFC 8621 1.3.1). */
  private static Source<ByteString, NotUsed> within(
      AtomicLong room, Source<ByteString, NotUsed> bytes) {
    return bytes.map(
        chunk -> {
          if (room.addAndGet(-chunk.size()) < 0) {
            throw new SetErrorException(
                "tooLarge", "the attachments exceed maxSizeAttachmentsPerEmail");
          }
          return chunk;
        });
  }

  private static Source<ByteString, NotUsed> base64(Source<ByteString, NotUsed> bytes) {
    return bytes
        .map(Optional::of)
        .concat(Source.single(Optional.empty()))
        .statefulMap(
            ByteString::emptyByteString,
            (held, chunk) -> {
              ByteString all = held.concat(chunk.orElse(ByteString.emptyByteString()));
              int whole = chunk.isPresent() ? all.size() / LINES * LINES : all.size();
              return Pair.create(all.drop(whole), encoded(all.take(whole)));
            },
            held -> Optional.empty())
        .filter(some -> !some.isEmpty());
  }

  private static ByteString encoded(ByteString octets) {
    if (octets.isEmpty()) {
      return octets;
    }
    byte[] lines = Base64.getMimeEncoder().encode(octets.toArrayUnsafe());
    return ByteString.fromArrayUnsafe(lines).concat(ByteString.fromString("\r\n"));
  }
}
