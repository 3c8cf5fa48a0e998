package dev.staffetta.jmap.sieve;

import dev.staffetta.jmap.JmapCallContext;
import dev.staffetta.jmap.SetError;
import dev.staffetta.jmap.SetErrorException;
import dev.staffetta.jmap.blob.BlobResolver;
import dev.staffetta.model.SieveScripts;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.util.ByteString;

/** Reads the text of a Sieve script that a client has uploaded. */
final class SieveScriptBlobReader {
  private SieveScriptBlobReader() {}

  /**
   * Reads a blob as script text; fails with {@link SetErrorException} if it is missing, too large
   * or not UTF-8.
   */
  static CompletionStage<String> read(JmapCallContext context, String blobId) {
    return BlobResolver.open(
            context.ports(),
            context.access(),
            context.created().resolveOrKeep(blobId),
            context.readBudget())
        .thenCompose(
            blob ->
                blob.orElseThrow(
                        () ->
                            new SetErrorException(
                                SetError.invalidProperties("no such blob", List.of("blobId"))))
                    .bytes()
                    .scan(ByteString.emptyByteString(), ByteString::concat)
                    .takeWhile(prefix -> prefix.size() <= SieveScripts.MAX_OCTETS, true)
                    .runWith(Sink.last(), context.ports().materializer()))
        .thenApply(
            bytes -> {
              if (bytes.size() > SieveScripts.MAX_OCTETS) {
                throw new SetErrorException(
                    "tooLarge", "a script may be at most " + SieveScripts.MAX_OCTETS + " octets");
              }
              try {
                return StandardCharsets.UTF_8.newDecoder().decode(bytes.asByteBuffer()).toString();
              } catch (CharacterCodingException e) {
                throw new SetErrorException("invalidSieve", "the script is not valid UTF-8");
              }
            });
  }
}
