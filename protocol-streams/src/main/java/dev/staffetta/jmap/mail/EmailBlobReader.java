package dev.staffetta.jmap.mail;

import dev.staffetta.jmap.JmapCallContext;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.util.ByteString;

/** Opens and reads the email blobs that a client may refer to: emails and their parts. */
final class EmailBlobReader {
  private EmailBlobReader() {}

  /** Opens one; empty: there is none. */
  static CompletionStage<Optional<EmailBlob.OpenBlob>> open(
      JmapCallContext context, String blobId) {
    return EmailBlob.of(context.created().resolve(blobId).orElse(blobId))
        .map(blob -> blob.open(context.unrestrictedPorts(), context.access(), context.readBudget()))
        .orElseGet(() -> CompletableFuture.completedStage(Optional.empty()));
  }

  /** The whole of one in memory; empty: it is larger than {@code most}. */
  static CompletionStage<Optional<ByteString>> read(
      JmapCallContext context, EmailBlob.OpenBlob blob, long most) {
    if (blob.size().orElse(0L) > most) {
      return CompletableFuture.completedStage(Optional.empty());
    }
    // How large it is without its encoding, only reading it tells.
    return blob.bytes()
        .statefulMap(
            () -> 0L,
            (before, chunk) ->
                Pair.create(before + chunk.size(), Pair.create(before + chunk.size(), chunk)),
            all -> Optional.empty())
        .takeWhile(part -> part.first() <= most, true)
        .map(Pair::second)
        .runWith(
            Sink.fold(ByteString.emptyByteString(), ByteString::concat),
            context.ports().materializer())
        .thenApply(bytes -> Optional.of(bytes).filter(all -> all.size() <= most));
  }
}
