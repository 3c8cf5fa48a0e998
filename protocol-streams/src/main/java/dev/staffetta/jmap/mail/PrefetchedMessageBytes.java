package dev.staffetta.jmap.mail;

import dev.staffetta.jmap.JmapCallContext;
import dev.staffetta.mime.BodyPart;
import dev.staffetta.mime.MessageSummary;
import dev.staffetta.mime.PreviewExtractor;
import dev.staffetta.model.ContentId;
import dev.staffetta.ports.ContentStore;
import dev.staffetta.ports.ContentStore.SmallRange;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.util.ByteString;

/**
 * The bytes of an email, some of which were prefetched together with those of other emails in the
 * same call: its beginning, and the ranges needed for the sizes of its parts. The rest is read on
 * demand.
 *
 * @param size of the message
 * @param rest reads what is not here
 */
record PrefetchedMessageBytes(long size, List<CachedRange> pieces, MessageByteSource rest)
    implements MessageByteSource {
  /** Mails that are read in one go. */
  static final int BATCH_SIZE = 32;

  /** Who sends a mail may give it any number of parts. */
  private static final int MAX_RANGES = 20;

  /** A stretch that is in memory. */
  private record CachedRange(long offset, ByteString bytes) {
    boolean covers(long from, long end) {
      return from >= offset && end <= offset + bytes.size();
    }
  }

  /** The bytes of these mails, of which there are {@link #BATCH_SIZE} at most, in their order. */
  static CompletionStage<List<MessageByteSource>> of(
      List<ContentId> mails,
      List<MessageSummary> summaries,
      EmailPropertySelection request,
      JmapCallContext context) {
    List<List<SmallRange>> wanted = new ArrayList<>();
    for (int i = 0; i < mails.size(); i++) {
      wanted.add(wanted(mails.get(i), summaries.get(i), request));
    }
    List<SmallRange> all = wanted.stream().flatMap(List::stream).toList();
    CompletionStage<List<Optional<ByteString>>> reading =
        all.isEmpty()
            ? CompletableFuture.completedStage(List.of())
            : context.ports().contents().readSmall(context.account(), all);
    return reading.thenApply(
        read -> {
          Iterator<Optional<ByteString>> next = read.iterator();
          List<MessageByteSource> messages = new ArrayList<>(mails.size());
          for (int i = 0; i < mails.size(); i++) {
            List<CachedRange> pieces = new ArrayList<>();
            for (SmallRange stretch : wanted.get(i)) {
              next.next().ifPresent(bytes -> pieces.add(new CachedRange(stretch.offset(), bytes)));
            }
            messages.add(
                new PrefetchedMessageBytes(
                    summaries.get(i).size(),
                    pieces,
                    MessageByteSource.of(
                        context.ports().contents(), context.account(), mails.get(i))));
          }
          return messages;
        });
  }

  private static List<SmallRange> wanted(
      ContentId mail, MessageSummary summary, EmailPropertySelection request) {
    List<SmallRange> wanted = new ArrayList<>();
    BodyPart body = summary.body();
    long header =
        request.readsHeader() ? Math.min(body.headerSize(), RawHeaderFields.MAX_HEADER_BYTES) : 0;
    Optional<BodyPart> words =
        request.wants("preview") ? PreviewExtractor.textOf(body) : Optional.<BodyPart>empty();
    long end =
        words
            .map(part -> Math.max(header, part.bodyOffset() + PreviewExtractor.bytesNeeded(part)))
            .orElse(header);
    // What is not had whole would be read once more.
    int beginning =
        (int)
            (end <= ContentStore.MAX_SMALL_BYTES
                ? end
                : header <= ContentStore.MAX_SMALL_BYTES ? header : 0);
    if (beginning > 0) {
      wanted.add(SmallRange.of(mail, summary, 0, beginning));
    }
    if (end > ContentStore.MAX_SMALL_BYTES) {
      words.ifPresent(
          part ->
              wanted.add(
                  new SmallRange(
                      mail, part.bodyOffset(), (int) PreviewExtractor.bytesNeeded(part))));
    }
    if (request.readsPartSizes()) {
      addSizes(mail, summary.body(), beginning, wanted);
    }
    return wanted;
  }

  private static void addSizes(
      ContentId mail, BodyPart part, int beginning, List<SmallRange> wanted) {
    if (wanted.size() < MAX_RANGES) {
      DecodedSizeCalculator.rangeToRead(part)
          .map(told -> new SmallRange(mail, told.offset(), told.length()))
          .filter(told -> told.offset() + told.length() > beginning)
          .ifPresent(wanted::add);
      part.parts().forEach(inner -> addSizes(mail, inner, beginning, wanted));
    }
  }

  @Override
  public CompletionStage<ByteString> read(long offset, long length) {
    long end = Math.min(size, offset + length);
    for (CachedRange piece : pieces) {
      if (piece.covers(offset, end)) {
        int from = (int) (offset - piece.offset());
        return CompletableFuture.completedStage(
            piece.bytes().slice(from, from + (int) (end - offset)));
      }
    }
    return rest.read(offset, length);
  }

  @Override
  public Optional<String> blobId(String partId) {
    return rest.blobId(partId);
  }
}
