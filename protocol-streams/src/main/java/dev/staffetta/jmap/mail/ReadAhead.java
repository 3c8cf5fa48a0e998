package dev.staffetta.jmap.mail;

import dev.staffetta.jmap.CallContext;
import dev.staffetta.mime.BodyPart;
import dev.staffetta.mime.MessageSummary;
import dev.staffetta.mime.Preview;
import dev.staffetta.ports.ContentId;
import dev.staffetta.ports.Contents;
import dev.staffetta.ports.Contents.SmallStretch;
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
record ReadAhead(long size, List<Piece> pieces, MessageBytes rest) implements MessageBytes {
  /** Mails that are read in one go. */
  static final int AT_ONCE = 32;

  /** Who sends a mail may give it any number of parts. */
  private static final int MOST_PIECES = 20;

  /** A stretch that is in memory. */
  private record Piece(long offset, ByteString bytes) {
    boolean holds(long from, long end) {
      return from >= offset && end <= offset + bytes.size();
    }
  }

  /** The bytes of these mails, of which there are {@link #AT_ONCE} at most, in their order. */
  static CompletionStage<List<MessageBytes>> of(
      List<ContentId> mails,
      List<MessageSummary> summaries,
      EmailRequest request,
      CallContext context) {
    List<List<SmallStretch>> wanted = new ArrayList<>();
    for (int i = 0; i < mails.size(); i++) {
      wanted.add(wanted(mails.get(i), summaries.get(i), request));
    }
    List<SmallStretch> all = wanted.stream().flatMap(List::stream).toList();
    CompletionStage<List<Optional<ByteString>>> reading =
        all.isEmpty()
            ? CompletableFuture.completedStage(List.of())
            : context.ports().contents().readSmall(context.account(), all);
    return reading.thenApply(
        read -> {
          Iterator<Optional<ByteString>> next = read.iterator();
          List<MessageBytes> messages = new ArrayList<>(mails.size());
          for (int i = 0; i < mails.size(); i++) {
            List<Piece> pieces = new ArrayList<>();
            for (SmallStretch stretch : wanted.get(i)) {
              next.next().ifPresent(bytes -> pieces.add(new Piece(stretch.offset(), bytes)));
            }
            messages.add(
                new ReadAhead(
                    summaries.get(i).size(),
                    pieces,
                    MessageBytes.of(context.ports().contents(), context.account(), mails.get(i))));
          }
          return messages;
        });
  }

  private static List<SmallStretch> wanted(
      ContentId mail, MessageSummary summary, EmailRequest request) {
    List<SmallStretch> wanted = new ArrayList<>();
    BodyPart body = summary.body();
    long header = request.readsHeader() ? Math.min(body.headerSize(), HeaderList.LONGEST) : 0;
    Optional<BodyPart> words =
        request.wants("preview") ? Preview.textOf(body) : Optional.<BodyPart>empty();
    long end =
        words
            .map(part -> Math.max(header, part.bodyOffset() + Preview.sizeIn(part)))
            .orElse(header);
    // What is not had whole would be read once more.
    int beginning = (int) (end <= Contents.SMALL ? end : header <= Contents.SMALL ? header : 0);
    if (beginning > 0) {
      wanted.add(SmallStretch.of(mail, summary, 0, beginning));
    }
    if (end > Contents.SMALL) {
      words.ifPresent(
          part ->
              wanted.add(new SmallStretch(mail, part.bodyOffset(), (int) Preview.sizeIn(part))));
    }
    if (request.readsPartSizes()) {
      addSizes(mail, summary.body(), beginning, wanted);
    }
    return wanted;
  }

  private static void addSizes(
      ContentId mail, BodyPart part, int beginning, List<SmallStretch> wanted) {
    if (wanted.size() < MOST_PIECES) {
      PartSizes.telling(part)
          .map(told -> new SmallStretch(mail, told.offset(), told.length()))
          .filter(told -> told.offset() + told.length() > beginning)
          .ifPresent(wanted::add);
      part.parts().forEach(inner -> addSizes(mail, inner, beginning, wanted));
    }
  }

  @Override
  public CompletionStage<ByteString> read(long offset, long length) {
    long end = Math.min(size, offset + length);
    for (Piece piece : pieces) {
      if (piece.holds(offset, end)) {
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
