package dev.staffetta.jmap.sieve;

import dev.staffetta.jmap.CallContext;
import dev.staffetta.jmap.SetError;
import dev.staffetta.jmap.SetRefused;
import dev.staffetta.jmap.blob.Blobs;
import dev.staffetta.ports.SieveScripts;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.util.ByteString;

/** Reads the text of a Sieve script that a client has uploaded. */
final class ScriptText {
  private ScriptText() {}

  /** Reads a blob; fails with {@link SetRefused} if it is no script that could be kept. */
  static CompletionStage<String> of(CallContext context, String blobId) {
    return Blobs.open(context.ports(), context.account(), context.created().orAsWritten(blobId))
        .thenCompose(
            blob ->
                blob.orElseThrow(
                        () ->
                            new SetRefused(
                                SetError.invalidProperties(
                                    "there is no such blob", List.of("blobId"))))
                    .bytes()
                    .scan(ByteString.emptyByteString(), ByteString::concat)
                    .takeWhile(sofar -> sofar.size() <= SieveScripts.MOST_OCTETS, true)
                    .runWith(Sink.last(), context.ports().materializer()))
        .thenApply(
            bytes -> {
              if (bytes.size() > SieveScripts.MOST_OCTETS) {
                throw new SetRefused(
                    "tooLarge", "a script may have up to " + SieveScripts.MOST_OCTETS + " octets");
              }
              try {
                return StandardCharsets.UTF_8.newDecoder().decode(bytes.asByteBuffer()).toString();
              } catch (CharacterCodingException e) {
                throw new SetRefused("invalidSieve", "it is not in UTF-8");
              }
            });
  }
}
