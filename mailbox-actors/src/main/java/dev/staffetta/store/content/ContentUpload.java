package dev.staffetta.store.content;

import dev.staffetta.model.AccountId;
import dev.staffetta.ports.SpooledMessage;
import dev.staffetta.store.Store;
import dev.staffetta.store.keys.CompareAndSet;
import dev.staffetta.store.keys.StoreKeys;
import dev.staffetta.store.keys.WriteBatch;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.util.ByteString;

/**
 * Writes one large content to the partition's leader, in as few batches as it takes. The first
 * marks it for sweeping, so that the remains of a crash are removed; the last makes it visible once
 * all others are durable, unless it was swept in between. No batch changes a visible content.
 *
 * <p>For one run.
 */
final class ContentUpload {
  /** How much an upload has in flight in the partition's log, where later writes wait behind it. */
  enum Window {
    /**
     * A batch is half a log entry at most, so that others find room in it. One is compressed while
     * the other is written.
     */
    FULL(8, 2),

    /** The uploads of three nodes together leave room in one 1 MiB append to a follower. */
    REDUCED(4, 1);

    private final int chunksPerBatch;
    private final int batchesInFlight;

    Window(int chunksPerBatch, int batchesInFlight) {
      this.chunksPerBatch = chunksPerBatch;
      this.batchesInFlight = batchesInFlight;
    }
  }

  /** The index of the requirement that the content does not exist yet. */
  private static final int NOT_YET_STORED = 0;

  private final Store store;
  private final int partition;
  private final SpooledMessage message;
  private final Duration grace;
  private final Optional<AccountId> holder;
  private final Window window;

  // What the stream has put into batches so far.
  private int chunks;
  private long bytes;
  private CompletionStage<Void> firstWritten = CompletableFuture.completedStage(null);
  private CompletionStage<Void> allWritten = firstWritten;

  /**
   * Prepares the upload.
   *
   * @param holder the account that may read it before any mailbox refers to it
   */
  ContentUpload(
      Store store,
      int partition,
      SpooledMessage message,
      Duration grace,
      Optional<AccountId> holder,
      Window window) {
    this.holder = holder;
    this.window = window;
    this.store = store;
    this.partition = partition;
    this.message = message;
    this.grace = grace;
  }

  /**
   * Stores the content, or keeps the one that has its id.
   *
   * @param isLikelyStored which of the two is tried first
   */
  CompletionStage<Void> run(boolean isLikelyStored, Materializer materializer) {
    return isLikelyStored
        ? keep()
            .exceptionallyCompose(
                failure ->
                    CompareAndSet.unmetRequirement(failure).isPresent()
                        ? write(materializer)
                        : CompletableFuture.failedStage(failure))
        : write(materializer);
  }

  /** It is a retry, or for another recipient: have it stay a while longer. */
  private CompletionStage<Void> keep() {
    WriteBatch.Builder batch = WriteBatch.builder();
    batch.requirePresent(StoreKeys.content(message.content()));
    ContentBatchWriter changes = changes(batch);
    changes.scheduleSweep(message.content());
    hold(changes);
    return store.writeAtLeader(partition, batch.build());
  }

  private CompletionStage<Void> write(Materializer materializer) {
    return message
        .bytes()
        .via(new FixedSizeChunker(ContentBatchWriter.CHUNK_BYTES))
        .grouped(window.chunksPerBatch)
        .mapAsync(window.batchesInFlight, this::writeBatch)
        .runWith(Sink.fold(0L, Long::sum), materializer)
        .thenAccept(this::requireSize)
        .exceptionallyCompose(
            failure -> {
              if (CompareAndSet.unmetRequirement(failure).equals(Optional.of(NOT_YET_STORED))) {
                return keep();
              }
              sweepRemains();
              return CompletableFuture.failedStage(failure);
            });
  }

  /** Returns how many bytes they were. */
  private CompletionStage<Long> writeBatch(List<ByteString> next) {
    boolean isFirst = chunks == 0;
    WriteBatch.Builder batch = WriteBatch.builder();
    batch.requireAbsent(StoreKeys.content(message.content()));
    ContentBatchWriter changes = changes(batch);
    long before = bytes;
    next.forEach(chunk -> addChunk(changes, chunk.toArrayUnsafe()));
    long size = bytes - before;
    if (isFirst) {
      changes.scheduleSweep(message.content());
      changes.writeHeader(message.content(), message.summary(), next.get(0));
    }
    boolean isLast = bytes >= message.size();
    if (isLast) {
      requireSize(bytes);
      if (!isFirst) {
        batch.requirePresent(StoreKeys.newestSweep(message.content()));
      }
      changes.finish(message.content(), bytes, message.summary().toBytes());
      hold(changes);
    }
    WriteBatch built = batch.build();
    CompletionStage<Void> written =
        (isLast ? allWritten : firstWritten)
            .thenCompose(done -> store.writeAtLeader(partition, built));
    firstWritten = isFirst ? written : firstWritten;
    allWritten = allWritten.thenCompose(done -> written);
    return written.thenApply(done -> size);
  }

  private void addChunk(ContentBatchWriter changes, byte[] plain) {
    if (store.acceptsCompressedChunks()) {
      changes.writeChunk(message.content(), chunks, CompressedChunk.of(plain, 0, plain.length));
    } else {
      changes.writeChunk(message.content(), chunks, plain);
    }
    chunks++;
    bytes += plain.length;
  }

  private void requireSize(long size) {
    if (size != message.size()) {
      throw new IllegalStateException(
          "content " + message.content() + " has " + size + " bytes, not " + message.size());
    }
  }

  /** Its mark may be gone, if the sweeper's clock is ahead: chunks may have come since. */
  private void sweepRemains() {
    WriteBatch.Builder batch = WriteBatch.builder().markFreesSpace();
    changes(batch).scheduleSweep(message.content());
    var unused = store.writeAtLeader(partition, batch.build());
  }

  private void hold(ContentBatchWriter changes) {
    holder.ifPresent(account -> changes.hold(message.content(), account.key()));
  }

  private ContentBatchWriter changes(WriteBatch.Builder batch) {
    return new ContentBatchWriter(batch, store.clock().latest().instant(), grace);
  }
}
