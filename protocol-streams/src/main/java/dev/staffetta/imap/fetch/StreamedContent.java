package dev.staffetta.imap.fetch;

import dev.staffetta.imap.fetch.FetchItem.Partial;
import dev.staffetta.ports.AccountId;
import dev.staffetta.ports.ContentId;
import dev.staffetta.ports.Contents;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/** Streams, chunk by chunk and on demand, an account's content that is too large to read ahead. */
record StreamedContent(Contents contents, AccountId account) {
  /** A stretch; fails if it is shorter than it should be. */
  Source<ByteString, NotUsed> bytes(ContentId content, Stretch stretch) {
    return bytes(content, stretch, () -> new LiteralBytes(stretch.length()));
  }

  private Source<ByteString, NotUsed> bytes(
      ContentId content, Stretch stretch, Supplier<ByteTransform> check) {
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
      Stretch stretch,
      Supplier<ByteTransform> transform,
      Optional<Partial> partial) {
    return announced(
        cut(bytes(content, stretch).via(new ByteTransform.Stage(transform)), partial),
        measure -> new ResponseWriter(16).literalHeader(measure.size()));
  }

  /** The same where NUL may be sent (RFC 9051 9, literal8). */
  Source<ByteString, NotUsed> binary(
      ContentId content,
      Stretch stretch,
      Supplier<ByteTransform> transform,
      Optional<Partial> partial) {
    return announced(
        cut(octets(content, stretch, transform), partial),
        measure -> new ResponseWriter(16).binaryHeader(measure.size(), measure.hasNul()));
  }

  /** How many octets are made of a stretch, in digits. */
  Source<ByteString, NotUsed> size(
      ContentId content, Stretch stretch, Supplier<ByteTransform> transform) {
    return octets(content, stretch, transform)
        .fold(0L, (size, chunk) -> size + chunk.size())
        .map(size -> ByteString.fromString(Long.toString(size)));
  }

  /** What is made of a stretch, whatever octets it has. */
  Source<ByteString, NotUsed> octets(
      ContentId content, Stretch stretch, Supplier<ByteTransform> transform) {
    return bytes(content, stretch, () -> LiteralBytes.withNul(stretch.length()))
        .via(new ByteTransform.Stage(transform));
  }

  private static Source<ByteString, NotUsed> cut(
      Source<ByteString, NotUsed> text, Optional<Partial> partial) {
    return partial.isEmpty()
        ? text
        : text.via(
            new ByteTransform.Stage(
                () -> new ByteCut(new Stretch(0, Long.MAX_VALUE).cut(partial))));
  }

  private static Source<ByteString, NotUsed> announced(
      Source<ByteString, NotUsed> text, Function<Measure, ResponseWriter> header) {
    return text.fold(new Measure(0, false), Measure::and)
        .flatMapConcat(
            measure ->
                Source.single(ByteString.fromArrayUnsafe(header.apply(measure).take()))
                    .concat(text));
  }

  /** What must be known of a text before it is announced. */
  private record Measure(long size, boolean hasNul) {
    Measure and(ByteString chunk) {
      return new Measure(
          size + chunk.size(), hasNul || ResponseWriter.hasNul(chunk.toArrayUnsafe()));
    }
  }
}
