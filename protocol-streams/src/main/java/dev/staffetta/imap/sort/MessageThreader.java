package dev.staffetta.imap.sort;

import dev.staffetta.core.async.Stages;
import dev.staffetta.core.mime.HeaderFieldReader;
import dev.staffetta.core.mime.MessageEnvelope;
import dev.staffetta.core.mime.MessageSummary;
import dev.staffetta.core.model.AccountId;
import dev.staffetta.core.model.Message;
import dev.staffetta.core.model.MessageTable;
import dev.staffetta.core.model.Refusal;
import dev.staffetta.imap.search.MessageSearcher;
import dev.staffetta.imap.search.SearchRequest;
import dev.staffetta.ports.ContentStore;
import dev.staffetta.ports.ContentStore.SmallRange;
import dev.staffetta.ports.cache.HeaderCache;
import dev.staffetta.ports.remote.QueryKind;
import dev.staffetta.ports.remote.QueryReader;
import dev.staffetta.ports.remote.QueryWriter;
import dev.staffetta.ports.remote.RemoteReplica;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/** Finds messages as SEARCH does and groups them into threads. One instance per connection. */
public final class MessageThreader {
  /** How many batches of headers are read at the same time. */
  private static final int MAX_CONCURRENT_READS = 2;

  private static final long HEADER_BATCH_BYTES = 128 * 1024;
  private static final long MIN_HEADER_BYTES = 512;

  /** The memory that threading typically takes. */
  private static final int BYTES_PER_MESSAGE = 48;

  private record Row(Message message, Optional<ThreadFields> cached) {}

  /**
   * A message whose header is still to be read.
   *
   * @param fields with In-Reply-To as the only reference
   * @param start as much of the header as a small read takes; empty if the content is gone
   */
  private record Header(ThreadFields fields, long size, Optional<SmallRange> start) {
    static Header of(SortableMessage message) {
      if (message.summary().isEmpty()) {
        return new Header(ThreadFields.withoutIds(message), 0, Optional.empty());
      }
      MessageSummary summary = message.summary().get();
      MessageEnvelope envelope = summary.envelope();
      int length = (int) Math.min(summary.headerSize(), ContentStore.MAX_SMALL_BYTES);
      return new Header(
          ThreadFields.of(
              message,
              firstId(envelope.messageId()),
              firstId(envelope.inReplyTo()).stream().toList()),
          summary.headerSize(),
          Optional.of(SmallRange.of(message.message().content(), summary, 0, length)));
    }

    private static Optional<String> firstId(Optional<String> field) {
      return field.flatMap(value -> ReferencesThreader.ids(value).stream().findFirst());
    }
  }

  private final MessageSearcher searcher;
  private final ContentStore contents;
  private final SummaryBatchReader summaryReader;
  private final Materializer materializer;
  private final Executor executor;

  public MessageThreader(
      MessageSearcher searcher, ContentStore contents, Materializer materializer) {
    this.searcher = searcher;
    this.contents = contents;
    this.summaryReader = new SummaryBatchReader(contents, searcher.executor());
    this.materializer = materializer;
    this.executor = searcher.executor();
  }

  /**
   * Returns the threads of the matching messages, ordered by the date of their first message or,
   * for REFS, by the arrival of their last.
   */
  public CompletionStage<ThreadList> thread(SearchRequest request, ThreadAlgorithm algorithm) {
    return searcher.searchAndArrange(
        request,
        BYTES_PER_MESSAGE,
        (numbers, allowance) -> {
          ThreadBuilder threads = new ThreadBuilder(algorithm, numbers, allowance);
          return summaryReader
              .forEachWindow(
                  request.table(),
                  numbers,
                  allowance,
                  (table, window, firstIndex) -> addAll(request.account(), table, window, threads))
              .thenApplyAsync(done -> threads.build(), executor);
        });
  }

  /** Answers {@link QueryKind#THREAD_FIELDS}. */
  public static CompletionStage<QueryWriter> answer(
      ContentStore contents, AccountId account, QueryReader query, Materializer materializer) {
    MessageThreader threader =
        new MessageThreader(new MessageSearcher(contents, materializer), contents, materializer);
    boolean needsIds = query.flag();
    QueryWriter answer = new QueryWriter();
    return threader
        .fields(account, threader.summaryReader.stream(account, query.table()), needsIds)
        .takeWhile(fields -> !answer.isFull())
        .runFold(answer, (rows, fields) -> fields.write(rows), materializer);
  }

  private CompletionStage<?> addAll(
      AccountId account, MessageTable table, List<Integer> numbers, ThreadBuilder threads) {
    HeaderCache.Column<ThreadFields> cache = ThreadFields.column(contents.headerCache(), account);
    Deque<Row> rows = new ArrayDeque<>(numbers.size());
    List<Integer> uncached = new ArrayList<>();
    for (int number : numbers) {
      Message message = table.get(number);
      rows.add(new Row(message, cache.get(message.content())));
      if (rows.getLast().cached().isEmpty()) {
        uncached.add(number);
      }
    }
    addCached(rows, threads);
    if (uncached.isEmpty()) {
      return Stages.done();
    }
    Consumer<ThreadFields> onRead =
        fields -> {
          Message message = rows.remove().message();
          // Fields without an id may be partial, or those of a content that is gone.
          threads.add(
              message, fields.id().isPresent() ? cache.put(message.content(), fields) : fields);
          addCached(rows, threads);
        };
    Optional<RemoteReplica> replica = summaryReader.remoteReplica(account);
    if (replica.isPresent()) {
      return replica
          .get()
          .forEachRow(
              QueryKind.THREAD_FIELDS,
              uncached,
              batch -> new QueryWriter().flag(threads.needsIds()).table(table, batch),
              (number, answer) -> onRead.accept(ThreadFields.read(answer)));
    }
    return fields(account, summaryReader.stream(account, table, uncached), threads.needsIds())
        .runForeach(onRead::accept, materializer)
        .thenApplyAsync(done -> done, executor);
  }

  /** Adds the rows up to the next one that has to be read. */
  private static void addCached(Deque<Row> rows, ThreadBuilder threads) {
    while (!rows.isEmpty() && rows.getFirst().cached().isPresent()) {
      Row row = rows.remove();
      threads.add(row.message(), row.cached().orElseThrow());
    }
  }

  private Source<ThreadFields, NotUsed> fields(
      AccountId account, Source<SortableMessage, NotUsed> messages, boolean needsIds) {
    return needsIds
        ? messages
            .map(Header::of)
            .groupedWeighted(HEADER_BATCH_BYTES, header -> MIN_HEADER_BYTES + header.size())
            .mapAsync(MAX_CONCURRENT_READS, headers -> withReferences(account, headers))
            .mapConcat(batch -> batch)
            .via(summaryReader.killSwitchFlow())
        : messages.map(ThreadFields::withoutIds);
  }

  /** Reads the References fields, which summaries do not include. */
  private CompletionStage<List<ThreadFields>> withReferences(
      AccountId account, List<Header> headers) {
    return contents
        .readSmall(account, headers.stream().flatMap(header -> header.start().stream()).toList())
        .thenCompose(
            read -> {
              Iterator<Optional<ByteString>> starts = read.iterator();
              return Stages.map(
                  headers,
                  header ->
                      header
                          .start()
                          .flatMap(range -> starts.next())
                          .map(start -> withReferences(account, header, start))
                          .orElseGet(() -> CompletableFuture.completedStage(header.fields())));
            });
  }

  private CompletionStage<ThreadFields> withReferences(
      AccountId account, Header header, ByteString start) {
    List<String> found = new ArrayList<>();
    HeaderFieldReader fields =
        new HeaderFieldReader(
            (name, value) -> {
              // If the field is repeated, the last one counts, as in the envelope.
              if (name.equals("references")) {
                found.clear();
                found.addAll(ReferencesThreader.ids(value));
              }
            });
    fields.offer(start.toArrayUnsafe());
    CompletionStage<?> rest =
        header.size() <= start.size()
            ? Stages.done()
            : contents
                .read(
                    account,
                    header.start().orElseThrow().content(),
                    start.size(),
                    header.size() - start.size())
                .via(summaryReader.killSwitchFlow())
                .map(ByteString::toArrayUnsafe)
                .runForeach(fields::offer, materializer);
    return rest.handle(
        (done, failure) -> {
          if (failure != null && Refusal.of(failure).code() != Refusal.Code.NONEXISTENT) {
            throw new CompletionException(failure);
          }
          fields.finish();
          return found.isEmpty() ? header.fields() : header.fields().withReferences(found);
        });
  }

  /** Aborts running THREAD commands, whose stages fail. Called when the connection closes. */
  public void close() {
    summaryReader.close();
  }
}
