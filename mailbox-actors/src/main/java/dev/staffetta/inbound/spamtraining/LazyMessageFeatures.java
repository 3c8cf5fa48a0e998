package dev.staffetta.inbound.spamtraining;

import com.google.common.base.Supplier;
import com.google.common.base.Suppliers;
import dev.staffetta.inbound.correspondents.ContactLookupKeys;
import dev.staffetta.mime.HeaderFieldReader;
import dev.staffetta.mime.MessageSummary;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.ContentId;
import dev.staffetta.ports.ContentStore;
import dev.staffetta.ports.SpooledMessage;
import dev.staffetta.spam.MessageOrigin;
import dev.staffetta.spam.MessageOriginParser;
import dev.staffetta.spam.SpamFeatureExtractor;
import dev.staffetta.spam.SpamFeatureSet;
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
public final class LazyMessageFeatures {
  private final Supplier<MessageContent> text;
  private final Materializer materializer;
  private final Supplier<CompletionStage<SpamFeatureSet>> features =
      Suppliers.memoize(this::readFeatures);
  private final Supplier<CompletionStage<ContactLookupKeys>> correspondence =
      Suppliers.memoize(this::readCorrespondence);

  /** Known once the features are, so that the header is not read again for it. */
  private volatile Optional<MessageOrigin> origin = Optional.empty();

  /**
   * What there is to be read.
   *
   * @param inMemory all of it, where it lies there: a stream costs more than a small message does,
   *     even one that nobody runs
   */
  private record MessageContent(
      MessageSummary summary,
      Optional<ByteString> inMemory,
      Supplier<Source<ByteString, NotUsed>> bytes) {}

  private LazyMessageFeatures(Supplier<MessageContent> text, Materializer materializer) {
    this.text = Suppliers.memoize(text);
    this.materializer = materializer;
  }

  /** One that is on its way; to be used as long as that is not released. */
  static LazyMessageFeatures of(SpooledMessage message, Materializer materializer) {
    return new LazyMessageFeatures(
        () -> new MessageContent(message.summary(), message.inMemory(), message::bytes),
        materializer);
  }

  /** One that is kept here. */
  static CompletionStage<LazyMessageFeatures> of(
      ContentStore contents,
      AccountId account,
      ContentId content,
      MessageSummary summary,
      Materializer materializer) {
    return summary.size() > ContentStore.MAX_SMALL_BYTES
        ? CompletableFuture.completedStage(
            new LazyMessageFeatures(
                () ->
                    new MessageContent(
                        summary,
                        Optional.empty(),
                        () -> contents.read(account, content, 0, summary.size())),
                materializer))
        : contents
            .readSmall(account, content, 0, (int) summary.size())
            .thenApply(
                bytes ->
                    new LazyMessageFeatures(
                        () ->
                            new MessageContent(
                                summary, Optional.of(bytes), () -> Source.single(bytes)),
                        materializer));
  }

  long size() {
    return text.get().summary().size();
  }

  Source<ByteString, NotUsed> bytes() {
    return text.get().bytes().get();
  }

  /** What it is like. */
  CompletionStage<SpamFeatureSet> features() {
    return features.get();
  }

  /** What its recipient may know of it. */
  CompletionStage<ContactLookupKeys> contactKeys() {
    return correspondence.get();
  }

  private CompletionStage<SpamFeatureSet> readFeatures() {
    MessageContent message = text.get();
    SpamFeatureExtractor reader = new SpamFeatureExtractor(message.summary());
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

  private SpamFeatureSet finished(SpamFeatureExtractor reader) {
    SpamFeatureSet found = reader.finish();
    origin = Optional.of(reader.origin());
    return found;
  }

  private CompletionStage<ContactLookupKeys> readCorrespondence() {
    MessageContent message = text.get();
    if (origin.isPresent()) {
      return CompletableFuture.completedStage(
          ContactLookupKeys.of(message.summary().envelope(), origin.get()));
    }
    MessageOriginParser origins = new MessageOriginParser();
    HeaderFieldReader fields = new HeaderFieldReader(origins::wants, origins::field);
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
          return ContactLookupKeys.of(message.summary().envelope(), origins.origin());
        });
  }

  private static HeaderFieldReader offer(HeaderFieldReader fields, ByteString chunk) {
    fields.offer(chunk.toArrayUnsafe());
    return fields;
  }
}
