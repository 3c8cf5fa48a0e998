package dev.staffetta.imap;

import dev.staffetta.mime.NulScanner;
import dev.staffetta.mime.SevenBitEncodingPlan;
import dev.staffetta.model.Refusal;
import dev.staffetta.ports.Spool;
import dev.staffetta.ports.SpooledMessage;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.NotUsed;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * Spools a message that may contain NUL (RFC 3516 4.4). Parts that contain it are encoded once the
 * message is complete, since otherwise not every client could fetch them (RFC 3501 9, CHAR8). A
 * message without NUL is left unchanged, so its signatures stay valid.
 *
 * <p>Like every writer it is called by one thread at a time, except for {@link #discard}.
 */
final class BinaryMessageWriter implements Spool.Writer {
  private final Spool spool;
  private final Materializer materializer;

  /** The mail as it came. */
  private final Spool.Writer binary;

  /** The same encoded, once it is whole. */
  private volatile Optional<Spool.Writer> encoded = Optional.empty();

  private boolean hasNul;

  BinaryMessageWriter(Spool spool, Materializer materializer) {
    this.spool = spool;
    this.materializer = materializer;
    this.binary = spool.open();
  }

  @Override
  public CompletionStage<Void> append(ByteString chunk) {
    hasNul |= chunk.indexOf((byte) 0) >= 0;
    return binary.append(chunk);
  }

  @Override
  public long size() {
    return binary.size();
  }

  @Override
  public CompletionStage<SpooledMessage> finish() {
    return hasNul
        ? binary
            .finish()
            .thenCompose(this::encode)
            .whenComplete((message, failure) -> binary.discard())
        : binary.finish();
  }

  private CompletionStage<SpooledMessage> encode(SpooledMessage message) {
    return message
        .bytes()
        .runWith(
            Sink.fold(
                new NulScanner(message.summary()),
                (survey, chunk) -> {
                  survey.offer(chunk);
                  return survey;
                }),
            materializer)
        .thenCompose(survey -> write(message, survey.finish()));
  }

  private CompletionStage<SpooledMessage> write(SpooledMessage message, SevenBitEncodingPlan form) {
    if (form.failureReason().isPresent()) {
      return CompletableFuture.failedStage(
          new Refusal(Refusal.Code.CANNOT, form.failureReason().get()));
    }
    Spool.Writer writer = spool.open();
    encoded = Optional.of(writer);
    return encoded(message.bytes(), form)
        .runWith(
            Sink.foldAsync(writer, (to, chunk) -> to.append(chunk).thenApply(taken -> to)),
            materializer)
        .thenCompose(Spool.Writer::finish);
  }

  private static Source<ByteString, NotUsed> encoded(
      Source<ByteString, NotUsed> bytes, SevenBitEncodingPlan form) {
    return bytes
        .statefulMap(
            form::encoder,
            (encoder, chunk) -> Pair.create(encoder, encoder.offer(chunk)),
            encoder -> Optional.of(encoder.finish()))
        .filter(ByteString::nonEmpty);
  }

  @Override
  public void discard() {
    binary.discard();
    encoded.ifPresent(Spool.Writer::discard);
  }
}
