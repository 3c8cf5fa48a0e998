package dev.staffetta.imap.fetch;

import dev.staffetta.imap.MessageBatcher;
import dev.staffetta.imap.MessageBatcher.PartialBatch;
import dev.staffetta.imap.fetch.FetchItem.Attribute;
import dev.staffetta.mime.MessageSummary;
import dev.staffetta.model.ContentId;
import dev.staffetta.model.Message;
import dev.staffetta.ports.ContentStore;
import dev.staffetta.ports.ContentStore.SmallRange;
import dev.staffetta.ports.EmailIndex;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.PrimitiveIterator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntConsumer;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * Produces the responses to a FETCH that needs more than the mailbox's message table. Adjacent
 * messages form a batch: their small contents are read together, and their responses are written
 * together on the thread that read them.
 */
final class ContentFetchResponder {
  /** Groups under way at once: two are read while the one before them is sent. */
  private static final int MAX_CONCURRENT_BATCHES = 3;

  /**
   * What is read ahead of a group, in bytes, is no more than this and one message: the rest of the
   * group waits when headers are longer than they use to be. Only headers that are had without
   * their messages are read of all its messages.
   */
  private static final int MAX_READ_AHEAD_BYTES = 256 * 1024;

  /** What a response takes beside what was read for it, in bytes; a guess. */
  private static final int RESPONSE_OVERHEAD_BYTES = 256;

  private final ContentStore contents;
  private final EmailIndex mails;
  private final FetchRequest request;
  private final IntConsumer missing;
  private final IntConsumer undecodable;
  private final List<PreparedFetchItem> items;
  private final FetchAttributeWriter table;
  private final ContentStreamer streamed;
  private final boolean needsSummaries;
  private final List<FetchContentSelector> sections;

  /** Whether headers, and what the table knows, are all that is asked for. */
  private final boolean isOfHeaders;

  /**
   * @param missing told of each message that gets no response
   * @param undecodable the same, where it is for a part's transfer encoding
   */
  ContentFetchResponder(
      ContentStore contents,
      EmailIndex mails,
      FetchRequest request,
      IntConsumer missing,
      IntConsumer undecodable) {
    this.contents = contents;
    this.mails = mails;
    this.request = request;
    this.missing = missing;
    this.undecodable = undecodable;
    this.items = PreparedFetchItem.of(request.items());
    this.table = new FetchAttributeWriter(request.recent(), request.isUidOnly());
    this.streamed = new ContentStreamer(contents, request.account());
    this.needsSummaries = items.stream().anyMatch(PreparedFetchItem::needsSummary);
    this.sections = items.stream().flatMap(item -> item.shown().stream()).toList();
    this.isOfHeaders =
        !sections.isEmpty()
            && items.stream()
                .allMatch(
                    item ->
                        item.shown()
                            .map(FetchContentSelector::needsOnlyHeader)
                            .orElse(!item.needsSummary()));
  }

  Source<ByteString, NotUsed> source() {
    return MessageBatcher.read(
            () -> new MessageBatcher(request.table(), numbers(), this::cost),
            MAX_CONCURRENT_BATCHES,
            this::render)
        .flatMapConcat(
            group -> {
              group.missing.forEach(missing::accept);
              group.undecodable.forEach(undecodable::accept);
              return group.responses;
            });
  }

  private PrimitiveIterator.OfInt numbers() {
    return request.sequenceNumbers().stream().mapToInt(number -> number).iterator();
  }

  /**
   * A group that is done.
   *
   * @param missing the sequence numbers of messages that have no response
   * @param undecodable the same, where it is for a part's transfer encoding
   */
  private record CompletedBatch(
      Source<ByteString, NotUsed> responses, List<Integer> missing, List<Integer> undecodable) {}

  private long cost(long size) {
    long bytes = 0;
    for (FetchContentSelector section : sections) {
      bytes +=
          Math.min(section.estimateSize(size), MessageFetchResponse.MAX_RANGE_READ_AHEAD_BYTES);
    }
    return Math.min(bytes, MessageFetchResponse.MAX_TOTAL_READ_AHEAD_BYTES)
        + (needsSummaries ? MessageBatcher.summaryCost(size) : 0);
  }

  private CompletionStage<PartialBatch<CompletedBatch>> render(List<Integer> numbers) {
    return lines(numbers)
        .thenCompose(
            lines -> {
              List<Integer> rest = numbers.subList(lines.size(), numbers.size());
              return withBytes(numbers, lines).thenApply(group -> new PartialBatch<>(group, rest));
            })
        .exceptionallyCompose(failure -> fewer(numbers));
  }

  /** One that cannot be read fails its whole group, but only it is to be missing. */
  private CompletionStage<PartialBatch<CompletedBatch>> fewer(List<Integer> numbers) {
    if (numbers.size() == 1) {
      return CompletableFuture.completedStage(
          new PartialBatch<>(new CompletedBatch(Source.empty(), numbers, List.of()), List.of()));
    }
    int half = numbers.size() / 2;
    return render(numbers.subList(0, half))
        .thenApply(
            part -> {
              List<Integer> rest = new ArrayList<>(part.rest());
              rest.addAll(numbers.subList(half, numbers.size()));
              return new PartialBatch<>(part.read(), rest);
            });
  }

  /**
   * A line for each of the first messages, as many as there is room for; empty where its content is
   * gone or cannot be read now.
   */
  private CompletionStage<List<Optional<MessageFetchResponse>>> lines(List<Integer> numbers) {
    if (!request.items().contains(Attribute.THREADID)) {
      return lines(numbers, List.of());
    }
    List<ContentId> ids = numbers.stream().map(n -> request.table().get(n).content()).toList();
    return mails
        .threadsOf(request.account(), ids)
        .exceptionally(unknown -> List.of())
        .thenCompose(
            threads ->
                threads.isEmpty()
                    ? CompletableFuture.completedStage(
                        Collections.nCopies(numbers.size(), Optional.empty()))
                    : lines(numbers, threads));
  }

  /**
   * The lines.
   *
   * @param threads of the messages; none: nobody asks
   */
  private CompletionStage<List<Optional<MessageFetchResponse>>> lines(
      List<Integer> numbers, List<Long> threads) {
    List<Message> messages = numbers.stream().map(request.table()::get).toList();
    return isOfHeaders
        ? contents
            .headers(request.account(), messages.stream().map(Message::content).toList())
            .exceptionally(unknown -> List.of())
            .thenCompose(headers -> lines(numbers, messages, threads, headers))
        : lines(numbers, messages, threads, List.of());
  }

  /**
   * @param headers of the messages, those that there are; none: nobody asks
   */
  private CompletionStage<List<Optional<MessageFetchResponse>>> lines(
      List<Integer> numbers,
      List<Message> messages,
      List<Long> threads,
      List<Optional<ByteString>> headers) {
    // A large content must be known to be there before its literal is announced.
    boolean needsThem =
        needsSummaries
            || messages.stream()
                .anyMatch(
                    message -> message.size() > MessageFetchResponse.MAX_RANGE_READ_AHEAD_BYTES);
    List<ContentId> summarized = new ArrayList<>();
    for (int i = 0; needsThem && i < messages.size(); i++) {
      if (header(headers, i).isEmpty()) {
        summarized.add(messages.get(i).content());
      }
    }
    return (summarized.isEmpty()
            ? CompletableFuture.completedStage(List.<Optional<MessageSummary>>of())
            : contents
                .summariesOfExisting(request.account(), summarized)
                .exceptionally(unknown -> Collections.nCopies(summarized.size(), Optional.empty())))
        .thenApply(
            summaries -> {
              Iterator<Optional<MessageSummary>> next = summaries.iterator();
              List<Optional<MessageFetchResponse>> lines = new ArrayList<>(numbers.size());
              int ahead = 0;
              for (int i = 0; i < messages.size() && ahead < MAX_READ_AHEAD_BYTES; i++) {
                boolean isSummarized = needsThem && header(headers, i).isEmpty();
                if (isSummarized && !next.hasNext()) {
                  break;
                }
                Optional<MessageSummary> summary = isSummarized ? next.next() : Optional.empty();
                Optional<MessageFetchResponse> line =
                    isSummarized && summary.isEmpty()
                        ? Optional.empty()
                        : Optional.of(
                            new MessageFetchResponse(
                                numbers.get(i),
                                messages.get(i),
                                summary,
                                header(headers, i),
                                thread(threads, i),
                                items,
                                request.isRev2()));
                ahead += line.map(MessageFetchResponse::readAheadBytes).orElse(0);
                lines.add(line);
              }
              return lines;
            });
  }

  private static Optional<ByteString> header(List<Optional<ByteString>> headers, int index) {
    return headers.isEmpty() ? Optional.empty() : headers.get(index);
  }

  private static long thread(List<Long> threads, int index) {
    return threads.isEmpty() ? 0 : threads.get(index);
  }

  private CompletionStage<CompletedBatch> withBytes(
      List<Integer> numbers, List<Optional<MessageFetchResponse>> lines) {
    List<SmallRange> wanted = new ArrayList<>();
    lines.forEach(
        line ->
            line.filter(MessageFetchResponse::canBeDecoded).ifPresent(l -> l.addReadAhead(wanted)));
    return wanted.isEmpty()
        ? CompletableFuture.completedStage(write(numbers, lines, List.of()))
        : contents
            .readSmall(request.account(), wanted)
            .thenApply(bytes -> write(numbers, lines, bytes));
  }

  private CompletedBatch write(
      List<Integer> numbers,
      List<Optional<MessageFetchResponse>> lines,
      List<Optional<ByteString>> read) {
    int capacity = 0;
    for (Optional<MessageFetchResponse> line : lines) {
      capacity +=
          RESPONSE_OVERHEAD_BYTES + line.map(MessageFetchResponse::readAheadBytes).orElse(0);
    }
    FetchResponseBuilder pieces = new FetchResponseBuilder(capacity);
    Iterator<Optional<ByteString>> bytes = read.iterator();
    List<Integer> gone = new ArrayList<>();
    List<Integer> unknown = new ArrayList<>();
    for (int i = 0; i < lines.size(); i++) {
      Optional<MessageFetchResponse> line = lines.get(i);
      if (line.isPresent() && !line.get().canBeDecoded()) {
        unknown.add(numbers.get(i));
      } else if (line.isEmpty() || !line.get().write(pieces, table, streamed, bytes)) {
        gone.add(numbers.get(i));
      }
    }
    return new CompletedBatch(pieces.source(), gone, unknown);
  }
}
