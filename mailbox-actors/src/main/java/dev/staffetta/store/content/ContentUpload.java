package dev.staffetta.store.content;

import dev.staffetta.model.AccountId;
import dev.staffetta.model.ContentId;
import dev.staffetta.ports.SpooledMessage;
import dev.staffetta.store.Store;
import dev.staffetta.store.keys.StoreKeys;
import dev.staffetta.store.keys.WriteBatch;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.util.ByteString;

/**
 * Writes one large content to the partition's leader in several batches, a few in flight at a time.
 * The first marks it for sweeping, so that the remains of a crash are removed; the last makes it
 * visible once all others are durable, unless it was swept in between.
 */
final class ContentUpload {
  /** Chunks of one batch: a quarter of a log entry, so that others find room in it. */
  private static final int CHUNKS_PER_BATCH = 4;

  /** Batches on their way at once: the way to the leader is longer than the work at its end. */
  private static final int MAX_BATCHES_IN_FLIGHT = 3;

  private final Store store;
  private final ContentValueReader values;
  private final int partition;
  private final SpooledMessage message;
  private final Duration grace;
  private final Optional<AccountId> holder;

  /**
   * Prepares the upload.
   *
   * @param holder the account that may read it before any mailbox refers to it
   */
  ContentUpload(
      Store store,
      ContentValueReader values,
      int partition,
      SpooledMessage message,
      Duration grace,
      Optional<AccountId> holder) {
    this.holder = holder;
    this.store = store;
    this.values = values;
    this.partition = partition;
    this.message = message;
    this.grace = grace;
  }

  CompletionStage<Void> run(Materializer materializer) {
    ContentId content = message.content();
    byte[] head = StoreKeys.content(content);
    return values
        .collect(partition, List.of(head), 1, new ContentValueReader.CollectedValues())
        .thenCompose(found -> found.get(head).isPresent() ? keep() : write(materializer));
  }

  /** It is a retry, or for another recipient: have it stay a while longer. */
  private CompletionStage<Void> keep() {
    WriteBatch.Builder batch = WriteBatch.builder();
    batch.requirePresent(StoreKeys.content(message.content()));
    changes(batch).scheduleSweep(message.content());
    return commit(batch);
  }

  private CompletionStage<Void> write(Materializer materializer) {
    WriteBatch.Builder first = WriteBatch.builder();
    changes(first).scheduleSweep(message.content());
    return store
        .writeAtLeader(partition, first.build())
        .thenCompose(
            marked ->
                message
                    .bytes()
                    .via(new FixedSizeChunker(ContentBatchWriter.CHUNK_BYTES))
                    .zipWithIndex()
                    .grouped(CHUNKS_PER_BATCH)
                    .mapAsync(MAX_BATCHES_IN_FLIGHT, this::writeChunks)
                    .runWith(Sink.fold(0L, Long::sum), materializer))
        .thenCompose(this::finish)
        .whenComplete((written, failure) -> sweepIf(failure != null));
  }

  /**
   * What it was marked with may be gone, if the sweeper's clock is ahead: chunks may have come
   * since.
   */
  private void sweepIf(boolean hasFailed) {
    if (hasFailed) {
      WriteBatch.Builder batch = WriteBatch.builder().markFreesSpace();
      changes(batch).scheduleSweep(message.content());
      var unused = store.writeAtLeader(partition, batch.build());
    }
  }

  /** Returns how many bytes they were. */
  private CompletionStage<Long> writeChunks(List<Pair<ByteString, Long>> chunks) {
    WriteBatch.Builder batch = WriteBatch.builder();
    ContentBatchWriter changes = changes(batch);
    chunks.forEach(
        c ->
            changes.writeChunk(
                message.content(), Math.toIntExact(c.second()), c.first().toArrayUnsafe()));
    if (chunks.get(0).second() == 0) {
      changes.writeHeader(message.content(), message.summary(), chunks.get(0).first());
    }
    return store
        .writeAtLeader(partition, batch.build())
        .thenApply(written -> chunks.stream().mapToLong(c -> c.first().size()).sum());
  }

  private CompletionStage<Void> finish(long size) {
    if (size != message.size()) {
      throw new IllegalStateException(
          "content " + message.content() + " has " + size + " bytes, not " + message.size());
    }
    WriteBatch.Builder batch = WriteBatch.builder();
    batch.requirePresent(StoreKeys.newestSweep(message.content()));
    changes(batch).finish(message.content(), size, message.summary().toBytes());
    return commit(batch);
  }

  private CompletionStage<Void> commit(WriteBatch.Builder batch) {
    holder.ifPresent(account -> changes(batch).hold(message.content(), account.key()));
    return store.writeAtLeader(partition, batch.build());
  }

  private ContentBatchWriter changes(WriteBatch.Builder batch) {
    return new ContentBatchWriter(batch, Instant.now(), grace);
  }
}
