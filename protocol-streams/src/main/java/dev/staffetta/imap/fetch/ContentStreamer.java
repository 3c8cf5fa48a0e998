package dev.staffetta.imap.fetch;

import dev.staffetta.imap.fetch.FetchItem.Partial;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.ContentId;
import dev.staffetta.ports.ContentStore;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/** Streams, chunk by chunk and on demand, an account's content that is too large to read ahead. */
record ContentStreamer(ContentStore contents, AccountId account) {
  /** A stretch; fails if it is shorter than it should be. */
  Source<ByteString, NotUsed> bytes(ContentId content, SectionRange stretch) {
    return bytes(content, stretch, () -> new LiteralSanitizer(stretch.length()));
  }

  private Source<ByteString, NotUsed> bytes(
      ContentId content, SectionRange stretch, Supplier<ByteTransform> check) {
    return contents
        .read(account, content, stretch.offset(), stretch.length())
        .via(new ByteTransform.Stage(check));
  }

  /**
   * A literal of what is made of a stretch: read once to know how much it is, and once again to
   * send it.
   */
  Source<ByteString, NotUsed> literal(
      ContentId content,
      SectionRange stretch,
      Supplier<ByteTransform> transform,
      Optional<Partial> partial) {
    return announced(
        cut(bytes(content, stretch).via(new ByteTransform.Stage(transform)), partial),
        measure -> new ImapResponseWriter(16).literalHeader(measure.size()));
  }

  /** The same where NUL may be sent (RFC 9051 9, literal8). */
  Source<ByteString, NotUsed> binary(
      ContentId content,
      SectionRange stretch,
      Supplier<ByteTransform> transform,
      Optional<Partial> partial) {
    return announced(
        cut(octets(content, stretch, transform), partial),
        measure -> new ImapResponseWriter(16).binaryHeader(measure.size(), measure.hasNul()));
  }

  /** How many octets are made of a stretch, in digits. */
  Source<ByteString, NotUsed> size(
      ContentId content, SectionRange stretch, Supplier<ByteTransform> transform) {
    return octets(content, stretch, transform)
        .fold(0L, (size, chunk) -> size + chunk.size())
        .map(size -> ByteString.fromString(Long.toString(size)));
  }

  /** What is made of a stretch, whatever octets it has. */
  Source<ByteString, NotUsed> octets(
      ContentId content, SectionRange stretch, Supplier<ByteTransform> transform) {
    return bytes(content, stretch, () -> LiteralSanitizer.withNul(stretch.length()))
        .via(new ByteTransform.Stage(transform));
  }

  private static Source<ByteString, NotUsed> cut(
      Source<ByteString, NotUsed> text, Optional<Partial> partial) {
    return partial.isEmpty()
        ? text
        : text.via(
            new ByteTransform.Stage(
                () -> new ByteRangeFilter(new SectionRange(0, Long.MAX_VALUE).slice(partial))));
  }

  private static Source<ByteString, NotUsed> announced(
      Source<ByteString, NotUsed> text, Function<LiteralMeasurement, ImapResponseWriter> header) {
    return text.fold(new LiteralMeasurement(0, false), LiteralMeasurement::and)
        .flatMapConcat(
            measure ->
                Source.single(ByteString.fromArrayUnsafe(header.apply(measure).take()))
                    .concat(text));
  }

  /** What must be known of a text before it is announced. */
  private record LiteralMeasurement(long size, boolean hasNul) {
    LiteralMeasurement and(ByteString chunk) {
      return new LiteralMeasurement(
          size + chunk.size(), hasNul || ImapResponseWriter.hasNul(chunk.toArrayUnsafe()));
    }
  }
}
