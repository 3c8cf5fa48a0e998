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
import java.util.function.BiConsumer;
import java.util.function.IntConsumer;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/** Finds messages as SEARCH does and groups them into threads. One instance per connection. */
public final class MessageThreader {
  /** How many batches of headers are read at the same time. */
  private static final int MAX_CONCURRENT_READS = 2;

  private static final long HEADER_BATCH_BYTES = 128 * 1024;
  private static final long HEADER_OVERHEAD_BYTES = 512;

  /** The cache may drop values meanwhile, so a command holds no more of them than this. */
  private static final long MAX_WAITING_BYTES = 512 * 1024;

  /** The memory that threading typically takes. */
  private static final int BYTES_PER_MESSAGE = 48;

  private record Waiting(int number, ThreadFields fields) {}

  /**
   * A message whose header is still to be read.
   *
   * @param fields with In-Reply-To as the only reference
   * @param start as much of the header as a small read takes; empty if the content is gone
   */
  private record Header(ThreadFields fields, long size, Optional<SmallRange> start) {
    static Header of(SortableMessage message) {
      if (message.summary().isEmpty()) {
        return new Header(ThreadFields.NONE, 0, Optional.empty());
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
    List<Integer> uncached = new ArrayList<>();
    // Messages are added in order, so cached ones wait for the uncached ones before them.
    Deque<Waiting> waiting = new ArrayDeque<>();
    long waitingBytes = 0;
    for (int number : numbers) {
      Optional<ThreadFields> cached = cache.get(table.get(number).content());
      if (cached.isEmpty() || waitingBytes > MAX_WAITING_BYTES) {
        uncached.add(number);
      } else if (uncached.isEmpty()) {
        threads.add(table.get(number), cached.get());
      } else {
        waiting.add(new Waiting(number, cached.get()));
        waitingBytes += cached.get().sizeInBytes();
      }
    }
    IntConsumer addWaitingBefore =
        number -> {
          while (!waiting.isEmpty() && waiting.getFirst().number() < number) {
            Waiting next = waiting.remove();
            threads.add(table.get(next.number()), next.fields());
          }
        };
    BiConsumer<Integer, ThreadFields> onRead =
        (number, fields) -> {
          addWaitingBefore.accept(number);
          Message message = table.get(number);
          threads.add(message, fields);
          if (threads.needsIds() && !fields.equals(ThreadFields.NONE)) {
            cache.put(message.content(), fields);
          }
        };
    return read(account, table, uncached, threads.needsIds(), onRead)
        .thenRun(() -> addWaitingBefore.accept(Integer.MAX_VALUE));
  }

  private CompletionStage<?> read(
      AccountId account,
      MessageTable table,
      List<Integer> numbers,
      boolean needsIds,
      BiConsumer<Integer, ThreadFields> onRead) {
    if (numbers.isEmpty()) {
      return Stages.done();
    }
    Optional<RemoteReplica> replica = summaryReader.remoteReplica(account);
    if (replica.isPresent()) {
      return replica
          .get()
          .forEachRow(
              QueryKind.THREAD_FIELDS,
              numbers,
              batch -> new QueryWriter().flag(needsIds).table(table, batch),
              (number, answer) -> onRead.accept(number, ThreadFields.read(answer)));
    }
    Iterator<Integer> number = numbers.iterator();
    return fields(account, summaryReader.stream(account, table, numbers), needsIds)
        .runForeach(fields -> onRead.accept(number.next(), fields), materializer)
        .thenApplyAsync(done -> done, executor);
  }

  private Source<ThreadFields, NotUsed> fields(
      AccountId account, Source<SortableMessage, NotUsed> messages, boolean needsIds) {
    return needsIds
        ? messages
            .map(Header::of)
            .groupedWeighted(HEADER_BATCH_BYTES, header -> HEADER_OVERHEAD_BYTES + header.size())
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
                          .orElseGet(() -> CompletableFuture.completedStage(ThreadFields.NONE)));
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
          if (failure != null) {
            if (Refusal.of(failure).code() != Refusal.Code.NONEXISTENT) {
              throw new CompletionException(failure);
            }
            return ThreadFields.NONE;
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
