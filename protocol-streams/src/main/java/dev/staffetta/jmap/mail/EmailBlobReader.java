package dev.staffetta.jmap.mail;

import dev.staffetta.jmap.JmapCallContext;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.util.ByteString;

/** Opens and reads the email blobs that a client may refer to: emails and their parts. */
public final class EmailBlobReader {
  /** The bytes, and the text, Base64 or card that are made of them. */
  private static final int COPIES = 8;

  private EmailBlobReader() {}

  /** Opens a blob; empty if there is none with this id. */
  public static CompletionStage<Optional<EmailBlob.OpenBlob>> open(
      JmapCallContext context, String blobId) {
    return EmailBlob.of(context.created().resolve(blobId).orElse(blobId))
        .map(blob -> blob.open(context.unrestrictedPorts(), context.access(), context.readBudget()))
        .orElseGet(() -> CompletableFuture.completedStage(Optional.empty()));
  }

  /** Reads a whole blob into memory; empty if it exceeds the given size. */
  public static CompletionStage<Optional<ByteString>> read(
      JmapCallContext context, EmailBlob.OpenBlob blob, long maxBytes) {
    if (blob.size().orElse(0L) > maxBytes) {
      return CompletableFuture.completedStage(Optional.empty());
    }
    return context
        .memory()
        .reserve(COPIES * Math.min(blob.maxSize(), maxBytes))
        .thenCompose(reserved -> collect(context, blob, maxBytes));
  }

  private static CompletionStage<Optional<ByteString>> collect(
      JmapCallContext context, EmailBlob.OpenBlob blob, long maxBytes) {
    // The decoded size may be unknown until the blob is read, so count while reading.
    return blob.bytes()
        .statefulMap(
            () -> 0L,
            (before, chunk) ->
                Pair.create(before + chunk.size(), Pair.create(before + chunk.size(), chunk)),
            all -> Optional.empty())
        .takeWhile(part -> part.first() <= maxBytes, true)
        .map(Pair::second)
        .runWith(
            Sink.fold(ByteString.emptyByteString(), ByteString::concat),
            context.ports().materializer())
        .thenApply(bytes -> Optional.of(bytes).filter(all -> all.size() <= maxBytes));
  }
}
