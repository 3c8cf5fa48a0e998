package dev.staffetta.store.content;

import com.google.common.base.Throwables;
import com.google.common.cache.CacheBuilder;
import dev.staffetta.admission.AdmissionControl;
import dev.staffetta.async.Stages;
import dev.staffetta.config.StoreSettings;
import dev.staffetta.mime.MessageSummary;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.ContentId;
import dev.staffetta.model.Refusal;
import dev.staffetta.ports.ContentStore;
import dev.staffetta.ports.SpooledMessage;
import dev.staffetta.ports.TextIndex;
import dev.staffetta.ports.cache.HeaderCache;
import dev.staffetta.store.Store;
import dev.staffetta.store.content.proto.StoredContent;
import dev.staffetta.store.keys.ReplicaReader;
import dev.staffetta.store.keys.StoreKeys;
import dev.staffetta.store.keys.WriteBatch;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * The contents of all accounts: written at whichever node leads the account's partition, and read
 * back in chunks, from this node's replica where it has them.
 */
public final class StoredContentStore implements ContentStore {
  /** Chunks read ahead of a reader. */
  private static final int READ_AHEAD = 2;

  /** What {@link #keep} promises, whatever the settings say. */
  private static final Duration MIN_RETENTION = Duration.ofHours(1);

  private static final int CACHE_HEAP_DIVISOR = 8;
  private static final Duration CACHE_EXPIRY_INTERVAL = Duration.ofMinutes(1);

  private static final int MAX_FINISHED_UPLOADS = 4096;

  private record Upload(int partition, ContentId content) {}

  private final Map<Upload, CompletableFuture<Void>> uploads = new ConcurrentHashMap<>();

  /** The latest, so that further recipients of a message do not send it again. */
  private final Set<Upload> finishedUploads =
      Collections.newSetFromMap(
          CacheBuilder.newBuilder()
              .maximumSize(MAX_FINISHED_UPLOADS)
              .<Upload, Boolean>build()
              .asMap());

  private final Store store;
  private final ContentValueReader values;
  private final ContentOwnershipChecker owners;
  private final StoreSettings.Contents settings;
  private final Materializer materializer;
  private final HeaderCache headerCache;
  private final AdmissionControl admission;

  public StoredContentStore(
      Store store,
      StoreSettings.Contents settings,
      AdmissionControl admission,
      Materializer materializer) {
    this.store = store;
    this.admission = admission;
    this.values = new ContentValueReader(store);
    this.owners = new ContentOwnershipChecker(store, values);
    this.settings = settings;
    this.materializer = materializer;
    // The store keeps an expunged message for the grace time, so the cache never outlasts it.
    HeaderCache cache =
        new HeaderCache(
            Math.min(
                settings.headerCacheBytes(), Runtime.getRuntime().maxMemory() / CACHE_HEAP_DIVISOR),
            settings.grace(),
            System::nanoTime);
    this.headerCache = cache;
    materializer
        .system()
        .scheduler()
        .scheduleWithFixedDelay(
            CACHE_EXPIRY_INTERVAL,
            CACHE_EXPIRY_INTERVAL,
            cache::dropExpired,
            materializer.executionContext());
  }

  /** Reads and uploads pass it here; the caller of {@link #write} must pass it itself. */
  public AdmissionControl admission() {
    return admission;
  }

  @Override
  public <T> CompletionStage<T> admitSearch(
      AccountId account, Supplier<CompletionStage<T>> search) {
    return admission.search(account, search);
  }

  /**
   * Makes a message ready to be referred to by an event of an entity of {@code account}.
   *
   * @return the content, when it is small enough to go into that event's batch; empty when it is
   *     stored now, and stays for the grace time at least. Fails with {@link
   *     Refusal.Code#UNAVAILABLE}
   */
  public CompletionStage<Optional<SmallContent>> write(AccountId account, SpooledMessage message) {
    if (isInline(message)) {
      return whole(message)
          .thenApply(
              bytes ->
                  Optional.of(
                      new SmallContent(message.content(), message.summary(), bytes.compact())));
    }
    return inPartition(account, partition -> uploadOnce(partition, message))
        .thenApply(done -> Optional.empty());
  }

  /**
   * Ends the grace time of a content that {@link #write} has stored for nobody else: the next sweep
   * deletes it, unless an event refers to it by then. If this fails, the grace time holds.
   */
  public void sweepSoon(AccountId account, ContentId content) {
    WriteBatch.Builder batch = WriteBatch.builder().markFreesSpace();
    new ContentBatchWriter(batch, store.clock().latest().instant(), Duration.ZERO)
        .scheduleSweep(content);
    WriteBatch built = batch.build();
    var unused = inPartition(account, partition -> store.writeAtLeader(partition, built));
  }

  /** Whether {@link #write} leaves the message to its event's batch, and stores nothing itself. */
  public boolean isInline(SpooledMessage message) {
    return message.size() <= settings.inlineBytes();
  }

  /** Empty during a rolling upgrade, when each replica compresses for itself. */
  public Optional<CompressedContent> compress(SmallContent content) {
    return store.acceptsCompressedChunks()
        ? Optional.of(CompressedContent.of(content))
        : Optional.empty();
  }

  /** Recipients in one partition that are served at the same time share one upload. */
  private CompletionStage<Void> uploadOnce(int partition, SpooledMessage message) {
    Upload key = new Upload(partition, message.content());
    CompletableFuture<Void> own = new CompletableFuture<>();
    CompletableFuture<Void> running = uploads.putIfAbsent(key, own);
    if (running != null) {
      return running;
    }
    var unused =
        CompletableFuture.completedStage(message)
            .thenCompose(same -> upload(partition, same, settings.grace(), Optional.empty()))
            .whenComplete(
                (done, failure) -> {
                  uploads.remove(key);
                  if (failure == null) {
                    own.complete(null);
                  } else {
                    own.completeExceptionally(failure);
                  }
                });
    return own;
  }

  @Override
  public HeaderCache headerCache() {
    return headerCache;
  }

  /** Nothing: what is known stands beside each replica. */
  @Override
  public TextIndex texts() {
    return TextIndex.EMPTY;
  }

  @Override
  public CompletionStage<Void> keep(AccountId account, SpooledMessage upload) {
    return admission.write(account, upload.size(), () -> keepNow(account, upload));
  }

  private CompletionStage<Void> keepNow(AccountId account, SpooledMessage upload) {
    Duration grace =
        settings.grace().compareTo(MIN_RETENTION) < 0 ? MIN_RETENTION : settings.grace();
    if (upload.size() <= settings.inlineBytes()) {
      return whole(upload).thenCompose(bytes -> keepSmall(account, upload, bytes, grace));
    }
    return inPartition(
        account, partition -> upload(partition, upload, grace, Optional.of(account)));
  }

  private CompletionStage<Void> upload(
      int partition, SpooledMessage message, Duration grace, Optional<AccountId> holder) {
    Upload key = new Upload(partition, message.content());
    ContentUpload.Window window =
        admission.isContended(partition) ? ContentUpload.Window.REDUCED : ContentUpload.Window.FULL;
    return new ContentUpload(store, partition, message, grace, holder, window)
        .run(finishedUploads.contains(key), materializer)
        .thenRun(() -> finishedUploads.add(key));
  }

  /** In one write, as it would be with an event. */
  private CompletionStage<Void> keepSmall(
      AccountId account, SpooledMessage upload, ByteString bytes, Duration grace) {
    WriteBatch.Builder batch = WriteBatch.builder();
    ContentBatchWriter changes =
        new ContentBatchWriter(batch, store.clock().latest().instant(), grace);
    changes.scheduleSweep(upload.content());
    changes.hold(upload.content(), account.key());
    changes.write(new SmallContent(upload.content(), upload.summary(), bytes.compact()));
    WriteBatch built = batch.build();
    return inPartition(account, partition -> store.writeAtLeader(partition, built));
  }

  private CompletionStage<ByteString> whole(SpooledMessage message) {
    return message
        .inMemory()
        .<CompletionStage<ByteString>>map(CompletableFuture::completedStage)
        .orElseGet(
            () ->
                message
                    .bytes()
                    .runWith(
                        Sink.fold(ByteString.emptyByteString(), ByteString::concat), materializer));
  }

  @Override
  public Source<ByteString, NotUsed> read(
      AccountId account, ContentId content, long offset, long length) {
    return Source.completionStage(
            read(
                account,
                reader -> ContentMetadataReader.head(reader, content),
                partition -> heads(partition, List.of(content))))
        .flatMapConcat(head -> chunks(account, content, head, offset, length));
  }

  @Override
  public CompletionStage<ByteString> readSmall(
      AccountId account, ContentId content, long offset, int length) {
    SmallRange stretch = new SmallRange(content, offset, length);
    return read(
        account,
        reader -> ContentRangeReader.small(reader, stretch),
        partition -> smallChunks(partition, List.of(stretch)));
  }

  @Override
  public CompletionStage<List<Optional<ByteString>>> readSmall(
      AccountId account, List<SmallRange> stretches) {
    return readInTurn(account, partition -> readSmall(partition, stretches));
  }

  private CompletionStage<List<Optional<ByteString>>> readSmall(
      int partition, List<SmallRange> stretches) {
    return values
        .readLocal(partition, reader -> ContentRangeReader.small(reader, stretches))
        .thenCompose(
            here ->
                here.isPresent()
                    ? CompletableFuture.completedFuture(
                        here.get().stream().map(Optional::of).toList())
                    : smallChunks(partition, stretches)
                        .thenApply(
                            there ->
                                stretches.stream()
                                    .map(s -> ContentRangeReader.existing(there, s))
                                    .toList()));
  }

  /** From the replica here, or none. */
  @Override
  public CompletionStage<List<Optional<ByteString>>> headers(
      AccountId account, List<ContentId> some) {
    return readInTurn(account, partition -> headers(partition, some));
  }

  private CompletionStage<List<Optional<ByteString>>> headers(int partition, List<ContentId> some) {
    return values
        .readLocal(
            partition,
            reader -> {
              ContentRangeScanner headers =
                  ContentRangeScanner.read(reader, some, StoreKeys::header);
              return some.stream().map(headers::get).map(StoredContentStore::bytes).toList();
            })
        .thenApply(
            here -> here.orElseGet(() -> Collections.nCopies(some.size(), Optional.empty())));
  }

  private static Optional<ByteString> bytes(Optional<byte[]> read) {
    return read.map(ByteString::fromArrayUnsafe);
  }

  /** Reads here, and if that cannot be, from what {@code collecting} brings together. */
  private <T> CompletionStage<T> read(
      AccountId account,
      Function<ReplicaReader, T> reading,
      IntFunction<CompletionStage<ContentValueReader.CollectedValues>> collecting) {
    return readInTurn(
        account,
        partition ->
            values
                .readLocal(partition, reading)
                .thenCompose(
                    here ->
                        here.isPresent()
                            ? CompletableFuture.completedFuture(here.get())
                            : collecting.apply(partition).thenApply(reading)));
  }

  private CompletionStage<ContentValueReader.CollectedValues> heads(
      int partition, List<ContentId> contents) {
    return values.collect(
        partition,
        contents.stream().distinct().map(StoreKeys::content).toList(),
        ContentValueReader.HEADS_PER_REQUEST,
        new ContentValueReader.CollectedValues());
  }

  /** The heads of contents, and the headers or chunks that the stretches lie in. */
  private CompletionStage<ContentValueReader.CollectedValues> smallChunks(
      int partition, List<SmallRange> stretches) {
    return heads(partition, stretches.stream().map(SmallRange::content).toList())
        .thenCompose(
            collected ->
                values.collect(
                    partition,
                    ContentRangeReader.ofHeaders(stretches).stream()
                        .distinct()
                        .map(StoreKeys::header)
                        .toList(),
                    ContentValueReader.HEADERS_PER_REQUEST,
                    collected))
        .thenCompose(
            collected ->
                values.collect(
                    partition,
                    stretches.stream()
                        .flatMap(stretch -> ContentRangeReader.chunkKeys(collected, stretch))
                        .map(ByteBuffer::wrap)
                        .distinct()
                        .map(ByteBuffer::array)
                        .toList(),
                    ContentValueReader.CHUNKS_PER_REQUEST,
                    collected));
  }

  @Override
  public CompletionStage<List<MessageSummary>> summaries(
      AccountId account, List<ContentId> contents) {
    return readInTurn(account, partition -> summaries(partition, contents));
  }

  private CompletionStage<List<MessageSummary>> summaries(int partition, List<ContentId> contents) {
    return values
        .readLocal(
            partition,
            reader ->
                ContentMetadataReader.summaries(
                    ContentRangeScanner.read(reader, contents, StoreKeys::content), contents))
        .thenCompose(
            here ->
                here.isPresent()
                    ? CompletableFuture.completedFuture(here.get())
                    : heads(partition, contents)
                        .thenApply(
                            there ->
                                ContentMetadataReader.summaries(
                                    ContentRangeScanner.unread(there, StoreKeys::content),
                                    contents)));
  }

  @Override
  public CompletionStage<List<Optional<MessageSummary>>> summariesOfExisting(
      AccountId account, List<ContentId> contents) {
    return readInTurn(account, partition -> summariesOfExisting(partition, contents));
  }

  private CompletionStage<List<Optional<MessageSummary>>> summariesOfExisting(
      int partition, List<ContentId> contents) {
    return values
        .readLocal(
            partition,
            reader -> {
              ContentRangeScanner heads =
                  ContentRangeScanner.read(reader, contents, StoreKeys::content);
              return ContentMetadataReader.first(
                  contents,
                  content ->
                      Optional.of(ContentMetadataReader.existing(content, heads.get(content))));
            })
        .thenCompose(
            here ->
                here.isPresent()
                    ? CompletableFuture.completedFuture(here.get())
                    : heads(partition, contents)
                        .thenApply(
                            there ->
                                ContentMetadataReader.first(
                                    contents,
                                    content ->
                                        there
                                            .get(StoreKeys.content(content))
                                            .map(
                                                stored ->
                                                    ContentMetadataReader.parsed(
                                                        content, stored)))));
  }

  @Override
  public CompletionStage<Optional<MessageSummary>> summaryIfOwned(
      AccountId account, ContentId content) {
    return inPartition(account, partition -> owners.isOwner(partition, account, content))
        .thenCompose(
            isOwner ->
                isOwner
                    ? summariesOfExisting(account, List.of(content))
                        .thenApply(found -> found.get(0))
                    : CompletableFuture.completedStage(Optional.empty()));
  }

  private Source<ByteString, NotUsed> chunks(
      AccountId account, ContentId content, StoredContent head, long offset, long length) {
    long from = Math.max(0, offset);
    long to = length >= head.getSize() - from ? head.getSize() : from + length;
    if (from >= to) {
      return Source.empty();
    }
    int chunkBytes = head.getChunkBytes();
    return Source.range((int) (from / chunkBytes), (int) ((to - 1) / chunkBytes))
        .mapAsync(
            READ_AHEAD,
            number ->
                read(
                        account,
                        reader -> ContentRangeReader.chunk(reader, content, number),
                        partition ->
                            values.collect(
                                partition,
                                List.of(StoreKeys.chunk(content, number)),
                                ContentValueReader.CHUNKS_PER_REQUEST,
                                new ContentValueReader.CollectedValues()))
                    .thenApply(bytes -> ContentRangeReader.slice(bytes, number, head, from, to))
                    .handle(StoredContentStore::outcome))
        .map(Supplier::get);
  }

  /**
   * Defers a failure until its turn, so that a chunk that was read ahead cannot fail earlier ones.
   */
  private static Supplier<ByteString> outcome(ByteString bytes, Throwable failure) {
    return () -> {
      if (failure == null) {
        return bytes;
      }
      Throwable cause = Stages.cause(failure);
      Throwables.throwIfUnchecked(cause);
      throw new CompletionException(cause);
    };
  }

  /** A relay queue is no account, and its connections are limited already. */
  private <T> CompletionStage<T> readInTurn(
      AccountId account, IntFunction<CompletionStage<T>> read) {
    return isQueue(account)
        ? inPartition(account, read)
        : admission.read(account, () -> inPartition(account, read));
  }

  /** The keys of contents name no account, so the store cannot tell that a split has moved one. */
  private <T> CompletionStage<T> inPartition(
      AccountId account, IntFunction<CompletionStage<T>> operation) {
    return store.retryOnSplit(() -> operation.apply(partition(account)));
  }

  /** {@code queue@#3}, which no account can be called, owns contents of the third partition. */
  private int partition(AccountId account) {
    return isQueue(account)
        ? Integer.parseInt(account.domain().substring(1))
        : store.partitionOf(account.key());
  }

  private static boolean isQueue(AccountId account) {
    return account.domain().startsWith("#");
  }
}
