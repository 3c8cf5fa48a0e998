package dev.staffetta.imap.search;

import com.google.common.collect.Lists;
import dev.staffetta.core.async.Stages;
import dev.staffetta.core.memory.MemoryBudget;
import dev.staffetta.core.memory.compact.Allowance;
import dev.staffetta.core.model.AccountId;
import dev.staffetta.core.model.ContentId;
import dev.staffetta.core.model.MessageSegment;
import dev.staffetta.core.model.MessageTable;
import dev.staffetta.core.model.Refusal;
import dev.staffetta.core.model.UidSet;
import dev.staffetta.imap.MessageBatcher;
import dev.staffetta.imap.MessageBatcher.PartialBatch;
import dev.staffetta.ports.ContentStore;
import dev.staffetta.ports.ContentStore.SmallRange;
import dev.staffetta.ports.remote.RemoteReplica;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.PrimitiveIterator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.pekko.dispatch.Dispatchers;
import org.apache.pekko.stream.ActorAttributes;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.SharedKillSwitch;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.util.ByteString;

/**
 * Finds the messages that match a SEARCH (RFC 9051 6.4.4): first using the summaries of the
 * segments, and then, a few segments at a time, their rows, the header cache and the text index,
 * then the summaries of the undecided messages, and finally the contents of those still undecided.
 * One instance per connection.
 */
public final class MessageSearcher {
  /** Shared, because every connection closes its searcher and a stack trace is expensive. */
  @SuppressWarnings("StaticAssignmentOfThrowable")
  public static final IllegalStateException ABORTED =
      new IllegalStateException("the connection ended during a search or sort");

  /** How many table rows a simple search scans before it yields the thread. */
  private static final int ROWS_PER_BLOCK = 4096;

  /** A scan of more blocks than this waits for a search turn. */
  private static final int MAX_BLOCKS_WITHOUT_TURN = 32;

  private static final int MAX_SLICE_BYTES = 128 << 20;

  private static final int MAX_ARRANGED_WITHOUT_TURN = 1000;

  /** The first pages of the arrays of a sort. */
  private static final int MIN_ARRANGE_BYTES = 64 * 1024;

  /** With fewer undecided messages than this, reading them is faster than querying the index. */
  private static final int INDEX_THRESHOLD = 200;

  /** How many batches of summaries or small contents are read concurrently. */
  private static final int MAX_CONCURRENT_BATCHES = 2;

  /** How many contents are read at the same time. */
  private static final int MAX_CONCURRENT_READS = 4;

  /** The approximate total size of the small contents read in one request. */
  private static final int READ_BATCH_BYTES = 256 * 1024;

  /** The dispatcher for searches, if the actor system defines it, as a node's does. */
  public static final String SEARCH_DISPATCHER = "dev.staffetta.search-dispatcher";

  /** The wait for the text of attachments doubles up to the maximum: 16 s in all. */
  private static final long FIRST_WAIT_MILLIS = 250;

  private static final long MAX_WAIT_MILLIS = 8000;

  private static final Duration NO_TIME_LIMIT = Duration.ofNanos(Long.MAX_VALUE);

  private final ContentStore contents;
  private final Optional<SearchThreadResolver> threadResolver;
  private final SearchMemory memory;
  private final Materializer materializer;

  /** Runs the continuations of completed streams, which would otherwise each start a thread. */
  private final Executor executor;

  private final Attributes dispatcherAttributes;

  private final SharedKillSwitch killSwitch = KillSwitches.shared("search");

  private volatile boolean isClosed;

  /** Creates a searcher for requests that name no threads. */
  public MessageSearcher(ContentStore contents, Materializer materializer) {
    this(contents, Optional.empty(), MemoryBudget.node(), materializer);
  }

  public MessageSearcher(
      ContentStore contents,
      Optional<SearchThreadResolver> threadResolver,
      MemoryBudget budget,
      Materializer materializer) {
    this.threadResolver = threadResolver;
    this.memory = new SearchMemory(budget);
    this.contents = contents;
    this.materializer = materializer;
    Dispatchers dispatchers = materializer.system().dispatchers();
    String dispatcher =
        dispatchers.hasDispatcher(SEARCH_DISPATCHER)
            ? SEARCH_DISPATCHER
            : Dispatchers.DefaultDispatcherId();
    this.executor = dispatchers.lookup(dispatcher);
    this.dispatcherAttributes = ActorAttributes.dispatcher(dispatcher);
  }

  /**
   * The UIDs of the {@link #matches}. The caller must bound the table, since each gap takes an
   * object.
   */
  public CompletionStage<UidSet> search(SearchRequest request) {
    return matches(request)
        .thenApply(numbers -> UidSet.ofAscending(numbers.stream().mapToLong(request.table()::uid)));
  }

  /**
   * Returns the sequence numbers of the matching messages, ascending. A message whose content is
   * gone can match only by its table row. Fails if contents cannot be read now, or memory is short.
   */
  public CompletionStage<List<Integer>> matches(SearchRequest request) {
    SearchPlan plan = new SearchPlan(request, contents.headerCache());
    SegmentSearch search = new SegmentSearch(request);
    List<List<MessageSegment>> blocks =
        Lists.partition(request.table().segments(), Math.max(1, ROWS_PER_BLOCK / plan.weight()));
    Executor filterExecutor =
        blocks.size() > 1 && !request.table().isLoaded() ? executor : Runnable::run;
    return Stages.each(
            blocks, block -> CompletableFuture.runAsync(() -> search.filter(block), filterExecutor))
        .thenCompose(
            filtered ->
                memory.run(
                    request.account(),
                    search.sizeInBytes(),
                    () ->
                        search.run(
                            rows ->
                                withThreads(request.withTable(rows))
                                    .thenCompose(
                                        window ->
                                            searchWindow(plan, window, search.undecidedRows())))));
  }

  /**
   * Searches, and then sorts or threads the matches, in a search turn if they are many.
   *
   * @param bytesPerMatch what is reserved at first; the allowance grows if that is too little
   * @param arrange must not wait for a client or start another search
   */
  public <T> CompletionStage<T> searchAndArrange(
      SearchRequest request,
      int bytesPerMatch,
      BiFunction<List<Integer>, Allowance, CompletionStage<T>> arrange) {
    return matches(request)
        .thenCompose(
            numbers -> {
              long bytes = MIN_ARRANGE_BYTES + (long) bytesPerMatch * numbers.size();
              return memory.runGrowing(
                  request.account(),
                  bytes,
                  allowance ->
                      inTurnIfMany(
                          request.account(),
                          numbers.size(),
                          () -> arrange.apply(numbers, allowance)));
            });
  }

  public SearchMemory memory() {
    return memory;
  }

  /** The dispatcher for long computations of a search. */
  public Executor executor() {
    return executor;
  }

  /**
   * Searches a part of another node's search, and returns how many first messages are decided.
   *
   * @param searchSize the number of undecided messages in the whole search
   */
  CompletionStage<Integer> searchFirst(
      SearchPlan plan, SearchRequest request, int searchSize, Duration timeSlice, BitSet matching) {
    MessageTable table = request.table();
    BitSet undecided = new BitSet();
    undecided.set(1, table.size() + 1);

    return (usesIndex(plan, searchSize)
            ? plan.queryIndex(contents.texts(), undecided, searchSize)
            : Stages.done())
        .thenCompose(queried -> scanAll(plan, request, matching, undecided, table.size()))
        .thenCompose(
            scanned -> {
              int last = plan.texts().isEmpty() ? table.size() : lastOfSlice(table, undecided);
              undecided.clear(last + 1, table.size() + 1);
              return readUndecided(plan, request, undecided, matching, timeSlice)
                  .thenApply(done -> undecided.isEmpty() ? last : undecided.nextSetBit(0) - 1);
            });
  }

  /** Messages are taken in batches, so time alone does not limit a slice of large ones. */
  private static int lastOfSlice(MessageTable table, BitSet undecided) {
    long bytes = 0;
    for (int number = undecided.nextSetBit(0);
        number >= 0;
        number = undecided.nextSetBit(number + 1)) {
      bytes += table.get(number).size();
      if (bytes >= MAX_SLICE_BYTES) {
        return number;
      }
    }
    return table.size();
  }

  private <T> CompletionStage<T> inTurnIfMany(
      AccountId account, int messages, Supplier<CompletionStage<T>> work) {
    return messages <= MAX_ARRANGED_WITHOUT_TURN
        ? work.get()
        : contents.admitSearch(
            account,
            messages,
            () -> isClosed ? CompletableFuture.failedStage(ABORTED) : work.get());
  }

  private CompletionStage<SearchRequest> withThreads(SearchRequest window) {
    return threadResolver
        .map(resolver -> resolver.resolve(window))
        .orElseGet(() -> CompletableFuture.completedStage(window));
  }

  /** Searches one window, of a search that has {@code totalRows} in all of its windows. */
  private CompletionStage<BitSet> searchWindow(
      SearchPlan plan, SearchRequest window, int totalRows) {
    plan.moveTo(window);
    int size = window.table().size();
    // Both sets are indexed by sequence number, and are updated by one thread at a time.
    BitSet matching = new BitSet(size + 1);
    BitSet undecided = new BitSet(size + 1);
    undecided.set(1, size + 1);
    return scanAll(plan, window, matching, undecided, totalRows)
        .thenCompose(
            scanned -> {
              int estimatedSearchSize = (int) ((long) undecided.cardinality() * totalRows / size);
              return decide(plan, window, undecided, matching, estimatedSearchSize);
            })
        .thenApply(done -> matching);
  }

  private CompletionStage<Void> decide(
      SearchPlan plan, SearchRequest request, BitSet undecided, BitSet matching, int searchSize) {
    if (undecided.isEmpty()) {
      return Stages.done();
    }
    Optional<RemoteReplica> replica = contents.remoteReplica(request.account());
    if (replica.isPresent()) {
      return Stages.repeat(
          new RemoteSearch(plan, request, undecided, matching, searchSize),
          search ->
              isClosed
                  ? CompletableFuture.failedStage(ABORTED)
                  : search
                      .advance(replica.get())
                      .thenApply(
                          done -> undecided.isEmpty() ? Optional.empty() : Optional.of(search)));
    }
    CompletionStage<Void> indexed =
        usesIndex(plan, searchSize)
            ? plan.queryIndex(contents.texts(), undecided, searchSize)
                .thenCompose(queried -> scanAll(plan, request, matching, undecided, searchSize))
            : Stages.done();
    return indexed.thenCompose(
        scanned -> readUndecided(plan, request, undecided, matching, NO_TIME_LIMIT));
  }

  private static boolean usesIndex(SearchPlan plan, int undecided) {
    return undecided >= INDEX_THRESHOLD && plan.canUseIndex();
  }

  private CompletionStage<Void> scanAll(
      SearchPlan plan, SearchRequest request, BitSet matching, BitSet undecided, int totalRows) {
    Supplier<CompletionStage<Void>> scan =
        () -> scan(plan, request.table(), 1, matching, undecided);
    return (long) totalRows * plan.weight() > MAX_BLOCKS_WITHOUT_TURN * ROWS_PER_BLOCK
        ? contents.admitSearch(request.account(), scan)
        : scan.get();
  }

  /**
   * Evaluates the undecided rows from {@code first} on; rows that need more data stay undecided.
   */
  private CompletionStage<Void> scan(
      SearchPlan plan, MessageTable table, int first, BitSet matching, BitSet undecided) {
    if (isClosed) {
      return CompletableFuture.failedStage(ABORTED);
    }
    int end = Math.min(table.size() + 1, first + ROWS_PER_BLOCK / plan.weight());
    for (int number = undecided.nextSetBit(first);
        number >= 0 && number < end;
        number = undecided.nextSetBit(number + 1)) {
      MatchOutcome outcome = plan.evaluate(plan.candidate(number, Optional.empty()));
      matching.set(number, outcome == MatchOutcome.YES);
      undecided.set(number, outcome == MatchOutcome.UNKNOWN);
    }
    return end > table.size()
        ? CompletableFuture.completedStage(null)
        : CompletableFuture.supplyAsync(() -> scan(plan, table, end, matching, undecided), executor)
            .thenCompose(rest -> rest);
  }

  private CompletionStage<Void> readUndecided(
      SearchPlan plan,
      SearchRequest request,
      BitSet undecided,
      BitSet matching,
      Duration timeSlice) {
    return readUndecided(plan, request, undecided, matching, timeSlice, FIRST_WAIT_MILLIS);
  }

  /**
   * Waits outside its turn for attachments that have no text yet, and then reads their messages.
   */
  private CompletionStage<Void> readUndecided(
      SearchPlan plan,
      SearchRequest request,
      BitSet undecided,
      BitSet matching,
      Duration timeSlice,
      long waitMillis) {
    if (undecided.isEmpty()) {
      return Stages.done();
    }
    BitSet waiting = new BitSet();
    return contents
        .admitSearch(
            request.account(),
            () -> readAll(plan, request, take(undecided, timeSlice), matching, waiting))
        .thenCompose(
            done -> {
              if (waiting.isEmpty()) {
                return Stages.done();
              }
              if (waitMillis > MAX_WAIT_MILLIS) {
                throw new Refusal(Refusal.Code.UNAVAILABLE, AttachmentSearch.NOT_EXTRACTED);
              }
              return Stages.done()
                  .thenComposeAsync(
                      waited ->
                          readUndecided(
                              plan, request, waiting, matching, NO_TIME_LIMIT, 2 * waitMillis),
                      CompletableFuture.delayedExecutor(
                          waitMillis, TimeUnit.MILLISECONDS, executor));
            });
  }

  /**
   * Removes numbers from the set as they are consumed: at least one, and until the time is over.
   */
  private static PrimitiveIterator.OfInt take(BitSet numbers, Duration time) {
    long startNanos = System.nanoTime();
    return IntStream.iterate(
            numbers.nextSetBit(0),
            number -> number >= 0,
            number -> {
              numbers.clear(number);
              return System.nanoTime() - startNanos < time.toNanos()
                  ? numbers.nextSetBit(number)
                  : -1;
            })
        .iterator();
  }

  private CompletionStage<Void> readAll(
      SearchPlan plan,
      SearchRequest request,
      PrimitiveIterator.OfInt undecided,
      BitSet matching,
      BitSet waiting) {
    return MessageBatcher.read(
            () ->
                new MessageBatcher(
                    request.table(),
                    undecided,
                    size -> plan.weight() * MessageBatcher.summaryCost(size),
                    READ_BATCH_BYTES),
            MAX_CONCURRENT_BATCHES,
            numbers -> withSummaries(plan, request, numbers))
        .mapAsync(1, candidates -> searchAttachments(plan, request.account(), candidates, waiting))
        .mapConcat(candidates -> splitIntoBatches(plan, candidates))
        .mapAsync(MAX_CONCURRENT_BATCHES, batch -> readSmall(plan, request.account(), batch))
        .mapConcat(candidates -> candidates)
        .mapAsync(MAX_CONCURRENT_READS, candidate -> read(plan, request.account(), candidate))
        .filter(candidate -> plan.evaluate(candidate) == MatchOutcome.YES)
        // The kill switch comes last: earlier stages may have completed while a read that never
        // returns is pending.
        .via(killSwitch.flow())
        .toMat(Sink.foreach(candidate -> matching.set(candidate.sequenceNumber())), Keep.right())
        .addAttributes(dispatcherAttributes)
        .run(materializer)
        .thenApplyAsync(done -> null, executor);
  }

  /** Loads summaries, and keeps the messages that match or may still match by their content. */
  private CompletionStage<PartialBatch<List<SearchCandidate>>> withSummaries(
      SearchPlan plan, SearchRequest request, List<Integer> numbers) {
    List<ContentId> ids =
        numbers.stream().map(number -> request.table().get(number).content()).toList();
    return contents
        .summariesOfExisting(request.account(), ids)
        .thenApply(
            summaries -> {
              List<SearchCandidate> remaining = new ArrayList<>();
              for (int i = 0; i < summaries.size(); i++) {
                SearchCandidate candidate = plan.candidate(numbers.get(i), summaries.get(i));
                if (plan.evaluate(candidate) != MatchOutcome.NO) {
                  remaining.add(candidate);
                }
              }
              return new PartialBatch<>(
                  remaining, numbers.subList(summaries.size(), numbers.size()));
            });
  }

  /**
   * Holds the text of one message's attachments at a time. Moves the candidates that lack theirs to
   * {@code waiting}.
   */
  private CompletionStage<List<SearchCandidate>> searchAttachments(
      SearchPlan plan, AccountId account, List<SearchCandidate> candidates, BitSet waiting) {
    return Stages.each(
            candidates.stream().filter(one -> AttachmentSearch.isNeeded(plan, one)).toList(),
            candidate ->
                isClosed
                    ? CompletableFuture.failedStage(ABORTED)
                    : contents
                        .texts()
                        .attachmentTexts(account, candidate.message().content())
                        .thenAcceptAsync(
                            texts -> {
                              waiting.set(
                                  candidate.sequenceNumber(),
                                  texts.isEmpty() && AttachmentSearch.waitsForTexts(plan));
                              AttachmentSearch.search(plan, candidate, texts.orElse(List.of()));
                            },
                            executor))
        .thenApply(
            done -> candidates.stream().filter(one -> !waiting.get(one.sequenceNumber())).toList());
  }

  /** The range to read of a message, if it is small enough for a batched read. */
  private record SmallRead(
      SearchCandidate candidate, Iterator<SearchRegion> regions, SmallRange range) {
    static Optional<SmallRead> of(SearchPlan plan, SearchCandidate candidate) {
      if (candidate.summary().isEmpty() || plan.evaluate(candidate) != MatchOutcome.UNKNOWN) {
        return Optional.empty();
      }
      List<SearchRegion> regions = SearchRegion.of(candidate.summary().get(), plan.texts());
      long from = regions.stream().mapToLong(SearchRegion::offset).min().orElse(0);
      long to = regions.stream().mapToLong(r -> r.offset() + r.length()).max().orElse(0);
      return to == from || to - from > ContentStore.MAX_SMALL_BYTES
          ? Optional.empty()
          : Optional.of(
              new SmallRead(
                  candidate,
                  regions.iterator(),
                  SmallRange.of(
                      candidate.message().content(),
                      candidate.summary().get(),
                      from,
                      (int) (to - from))));
    }
  }

  /** A batch of candidates, and the reads of those that are small enough to be read together. */
  private record ReadBatch(List<SearchCandidate> candidates, List<SmallRead> smallReads) {}

  private static List<ReadBatch> splitIntoBatches(
      SearchPlan plan, List<SearchCandidate> candidates) {
    List<ReadBatch> batches = new ArrayList<>();
    int freeBytes = 0;
    for (SearchCandidate candidate : candidates) {
      if (freeBytes <= 0) {
        batches.add(new ReadBatch(new ArrayList<>(), new ArrayList<>()));
        freeBytes = READ_BATCH_BYTES;
      }
      ReadBatch last = batches.getLast();
      last.candidates().add(candidate);
      Optional<SmallRead> small = SmallRead.of(plan, candidate);
      small.ifPresent(last.smallReads()::add);
      freeBytes -= small.map(smallRead -> smallRead.range().length()).orElse(0);
    }
    return batches;
  }

  /**
   * Reads and searches a batch's small contents in one request, which costs hardly more than
   * reading one.
   */
  private CompletionStage<List<SearchCandidate>> readSmall(
      SearchPlan plan, AccountId account, ReadBatch batch) {
    if (batch.smallReads().isEmpty()) {
      return CompletableFuture.completedStage(batch.candidates());
    }
    return contents
        .readSmall(account, batch.smallReads().stream().map(SmallRead::range).toList())
        .thenApplyAsync(
            read -> {
              for (int i = 0; i < read.size(); i++) {
                SmallRead small = batch.smallReads().get(i);
                read.get(i).ifPresent(bytes -> searchSmall(plan, small, bytes));
              }
              return batch.candidates();
            },
            executor);
  }

  private static void searchSmall(SearchPlan plan, SmallRead small, ByteString bytes) {
    SearchCandidate candidate = small.candidate();
    for (Optional<RegionSearcher> search = nextSearch(plan, candidate, small.regions());
        search.isPresent();
        search = nextSearch(plan, candidate, small.regions())) {
      SearchRegion region = search.get().region();
      int from = (int) (region.offset() - small.range().offset());
      search.get().offer(bytes.slice(from, from + (int) region.length()).toArrayUnsafe());
      search.get().finish();
    }
  }

  /**
   * Reads as much of a candidate's content as is needed to decide it. Missing content is not an
   * error.
   */
  private CompletionStage<SearchCandidate> read(
      SearchPlan plan, AccountId account, SearchCandidate candidate) {
    if (candidate.summary().isEmpty() || plan.evaluate(candidate) != MatchOutcome.UNKNOWN) {
      return CompletableFuture.completedStage(candidate);
    }
    Iterator<SearchRegion> regions =
        SearchRegion.of(candidate.summary().get(), plan.texts()).iterator();
    return readRegions(plan, account, candidate, regions)
        .handle(
            (done, failure) -> {
              if (failure != null && Refusal.of(failure).code() != Refusal.Code.NONEXISTENT) {
                throw new CompletionException(failure);
              }
              return candidate;
            });
  }

  private CompletionStage<Void> readRegions(
      SearchPlan plan,
      AccountId account,
      SearchCandidate candidate,
      Iterator<SearchRegion> regions) {
    return nextSearch(plan, candidate, regions)
        .map(
            search ->
                readRegion(plan, account, candidate, search)
                    // Async, because reads that complete immediately would deepen the stack with
                    // each region.
                    .thenComposeAsync(
                        done -> readRegions(plan, account, candidate, regions), executor))
        .orElseGet(() -> CompletableFuture.completedStage(null));
  }

  /** Returns a searcher for the next relevant region; empty once the candidate is decided. */
  private static Optional<RegionSearcher> nextSearch(
      SearchPlan plan, SearchCandidate candidate, Iterator<SearchRegion> regions) {
    while (regions.hasNext()) {
      SearchRegion region = regions.next();
      if (region.kind() != SearchRegion.Kind.MESSAGE_HEADER) {
        candidate.markHeaderRead();
      }
      if (plan.evaluate(candidate) != MatchOutcome.UNKNOWN) {
        return Optional.empty();
      }
      List<ContentSearchString> wanted =
          plan.texts().stream()
              .filter(
                  t -> region.kind().mayContain(t) && candidate.match(t) == MatchOutcome.UNKNOWN)
              .toList();
      if (!wanted.isEmpty()) {
        return Optional.of(new RegionSearcher(region, wanted, candidate));
      }
    }
    candidate.markFullyRead();
    return Optional.empty();
  }

  private CompletionStage<Void> readRegion(
      SearchPlan plan, AccountId account, SearchCandidate candidate, RegionSearcher search) {
    SearchRegion region = search.region();
    if (region.length() <= ContentStore.MAX_SMALL_BYTES) {
      return contents
          .readSmall(account, candidate.message().content(), region.offset(), (int) region.length())
          .thenAccept(
              bytes -> {
                search.offer(bytes.toArrayUnsafe());
                search.finish();
              });
    }
    return contents
        .read(account, candidate.message().content(), region.offset(), region.length())
        .via(killSwitch.flow())
        .takeWhile(
            chunk ->
                search.offer(chunk.toArrayUnsafe())
                    && plan.evaluate(candidate) == MatchOutcome.UNKNOWN)
        .toMat(Sink.ignore(), Keep.right())
        .addAttributes(dispatcherAttributes)
        .run(materializer)
        .thenAcceptAsync(done -> search.finish(), executor);
  }

  /** Aborts running searches, whose stages fail. Called when the connection closes. */
  public void close() {
    isClosed = true;
    killSwitch.abort(ABORTED);
    memory.close();
  }
}
