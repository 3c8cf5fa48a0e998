package dev.staffetta.incoming.learning;

import com.google.common.base.Supplier;
import com.google.common.base.Suppliers;
import dev.staffetta.incoming.contacts.Correspondence;
import dev.staffetta.junk.FeatureReader;
import dev.staffetta.junk.Features;
import dev.staffetta.junk.Origin;
import dev.staffetta.junk.OriginReader;
import dev.staffetta.mime.FieldReader;
import dev.staffetta.mime.MessageSummary;
import dev.staffetta.ports.AccountId;
import dev.staffetta.ports.ContentId;
import dev.staffetta.ports.Contents;
import dev.staffetta.ports.SpooledMessage;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * Extracts the features of a message on demand, and only once however many accounts receive it.
 * Thread-safe.
 */
public final class MessageReading {
  private final Supplier<Text> text;
  private final Materializer materializer;
  private final Supplier<CompletionStage<Features>> features =
      Suppliers.memoize(this::readFeatures);
  private final Supplier<CompletionStage<Correspondence>> correspondence =
      Suppliers.memoize(this::readCorrespondence);

  /** Known once the features are, so that the header is not read again for it. */
  private volatile Optional<Origin> origin = Optional.empty();

  /**
   * What there is to be read.
   *
   * @param inMemory all of it, where it lies there: a stream costs more than a small message does,
   *     even one that nobody runs
   */
  private record Text(
      MessageSummary summary,
      Optional<ByteString> inMemory,
      Supplier<Source<ByteString, NotUsed>> bytes) {}

  private MessageReading(Supplier<Text> text, Materializer materializer) {
    this.text = Suppliers.memoize(text);
    this.materializer = materializer;
  }

  /** One that is on its way; to be used as long as that is not released. */
  static MessageReading of(SpooledMessage message, Materializer materializer) {
    return new MessageReading(
        () -> new Text(message.summary(), message.inMemory(), message::bytes), materializer);
  }

  /** One that is kept here. */
  static CompletionStage<MessageReading> of(
      Contents contents,
      AccountId account,
      ContentId content,
      MessageSummary summary,
      Materializer materializer) {
    return summary.size() > Contents.SMALL
        ? CompletableFuture.completedStage(
            new MessageReading(
                () ->
                    new Text(
                        summary,
                        Optional.empty(),
                        () -> contents.read(account, content, 0, summary.size())),
                materializer))
        : contents
            .readSmall(account, content, 0, (int) summary.size())
            .thenApply(
                bytes ->
                    new MessageReading(
                        () -> new Text(summary, Optional.of(bytes), () -> Source.single(bytes)),
                        materializer));
  }

  long size() {
    return text.get().summary().size();
  }

  Source<ByteString, NotUsed> bytes() {
    return text.get().bytes().get();
  }

  /** What it is like. */
  CompletionStage<Features> features() {
    return features.get();
  }

  /** What its recipient may know of it. */
  CompletionStage<Correspondence> correspondence() {
    return correspondence.get();
  }

  private CompletionStage<Features> readFeatures() {
    Text message = text.get();
    FeatureReader reader = new FeatureReader(message.summary());
    if (message.inMemory().isPresent()) {
      reader.offer(message.inMemory().get());
      return CompletableFuture.completedStage(finished(reader));
    }
    return message
        .bytes()
        .get()
        .takeWhile(chunk -> reader.wantsMore())
        .runWith(Sink.foreach(reader::offer), materializer)
        .thenApply(done -> finished(reader));
  }

  private Features finished(FeatureReader reader) {
    Features found = reader.finish();
    origin = Optional.of(reader.origin());
    return found;
  }

  private CompletionStage<Correspondence> readCorrespondence() {
    Text message = text.get();
    if (origin.isPresent()) {
      return CompletableFuture.completedStage(
          Correspondence.of(message.summary().envelope(), origin.get()));
    }
    OriginReader origins = new OriginReader();
    FieldReader fields = new FieldReader(origins::wants, origins::field);
    CompletionStage<?> read =
        message.inMemory().isPresent()
            ? CompletableFuture.completedStage(
                offer(fields, message.inMemory().get().take((int) message.summary().headerSize())))
            : message
                .bytes()
                .get()
                .takeWhile(chunk -> !fields.isFinished())
                .runWith(Sink.foreach(chunk -> offer(fields, chunk)), materializer);
    return read.thenApply(
        done -> {
          fields.finish();
          return Correspondence.of(message.summary().envelope(), origins.origin());
        });
  }

  private static FieldReader offer(FieldReader fields, ByteString chunk) {
    fields.offer(chunk.toArrayUnsafe());
    return fields;
  }
}
