package dev.staffetta.store.content;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.staffetta.config.StoreSettings;
import dev.staffetta.model.ContentId;
import dev.staffetta.store.Store;
import dev.staffetta.store.content.proto.StoredContent;
import dev.staffetta.store.keys.CompareAndSet;
import dev.staffetta.store.keys.KeyRange;
import dev.staffetta.store.keys.KeyValueScan;
import dev.staffetta.store.keys.ReplicaReader;
import dev.staffetta.store.keys.StoreKeys;
import dev.staffetta.store.keys.WriteBatch;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes unreferenced contents some time after the last reference ended or the upload began. It
 * examines only contents marked for sweeping, so its cost depends on the amount of garbage, not on
 * the amount stored; and it deletes only if the store, in the same atomic step, still finds no
 * reference.
 *
 * <p>Runs on its own thread, which may block; each node sweeps the partitions that it leads. It
 * also drives their clean-up after a split, which releases the other half's contents.
 */
public final class ContentSweeper implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(ContentSweeper.class);

  /** Contents under way at once: what waits in the partition's queue stays small. */
  private static final int MAX_CONCURRENT_SWEEPS = 64;

  private static final long CLOSE_TIMEOUT_SECONDS = 5;

  /** The clean-up after a split works for this long at a time, and then pauses for as long. */
  private static final Duration CLEANUP_TURN = Duration.ofMillis(500);

  private final Store store;
  private final Clock clock;
  private final ScheduledExecutorService thread;

  private ContentSweeper(Store store, Clock clock) {
    this.store = store;
    this.clock = clock;
    this.thread =
        Executors.newSingleThreadScheduledExecutor(
            task -> {
              Thread sweeper = new Thread(task, "content-sweeper");
              sweeper.setDaemon(true);
              return sweeper;
            });
  }

  /** Starts to sweep at the interval of the settings. */
  public static ContentSweeper start(Store store, StoreSettings.Contents settings, Clock clock) {
    ContentSweeper sweeper = new ContentSweeper(store, clock);
    long millis = settings.sweepInterval().toMillis();
    var unused =
        sweeper.thread.scheduleWithFixedDelay(
            sweeper::sweepAll, millis, millis, TimeUnit.MILLISECONDS);
    unused =
        sweeper.thread.scheduleWithFixedDelay(
            sweeper::cleanUpSplits,
            CLEANUP_TURN.toMillis(),
            CLEANUP_TURN.toMillis(),
            TimeUnit.MILLISECONDS);
    return sweeper;
  }

  /** Stops behind what is under way. To be called before the store is closed. */
  @Override
  public void close() {
    thread.shutdownNow();
    try {
      if (!thread.awaitTermination(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        log.warn("The content sweep did not stop");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void cleanUpSplits() {
    long end = System.nanoTime() + CLEANUP_TURN.toNanos();
    boolean hasMore = store.layout().isSplit();
    while (hasMore && System.nanoTime() - end < 0) {
      hasMore = false;
      for (int partition = 0; partition < store.partitions(); partition++) {
        hasMore |= store.leads(partition) && cleanUpSome(partition);
      }
    }
  }

  /** Returns whether there was something to do, and it was done. */
  private boolean cleanUpSome(int partition) {
    try {
      Instant due = clock.instant();
      Optional<CompletionStage<Void>> step = store.cleanUpSome(partition, due);
      if (step.isPresent()) {
        step.get().toCompletableFuture().join();
        // Only its own marks: before them lie the tombstones of all earlier steps.
        sweep(partition, StoreKeys.sweepsDueAt(due));
      }
      return step.isPresent();
    } catch (RuntimeException e) {
      log.info(
          "The clean-up of partition {} after its split will resume: {}", partition, e.toString());
      return false;
    }
  }

  private void sweepAll() {
    for (int partition = 0; partition < store.partitions(); partition++) {
      if (store.leads(partition)) {
        try {
          sweep(partition, StoreKeys.sweepsDueBefore(clock.instant()));
        } catch (RuntimeException e) {
          if (store.leads(partition)) {
            log.warn(
                "Contents of partition {} could not be swept, trying again later", partition, e);
          } else {
            log.info("Another node leads partition {} now and goes on sweeping it", partition);
          }
        }
      }
    }
  }

  /** Sweeps the contents of a range of marks, as long as this node leads. */
  private void sweep(int partition, KeyRange range) {
    ReplicaReader reader = store.reader(partition);
    KeyRange due = range;
    List<byte[]> marks = firstKeys(reader, due);
    while (!marks.isEmpty() && store.leads(partition)) {
      List<CompletableFuture<Void>> swept = new ArrayList<>();
      for (byte[] mark : marks) {
        swept.add(sweep(partition, reader, mark).toCompletableFuture());
      }
      CompletableFuture.allOf(swept.toArray(CompletableFuture<?>[]::new)).join();
      due = due.after(marks.get(marks.size() - 1));
      marks = firstKeys(reader, due);
    }
  }

  private CompletionStage<Void> sweep(int partition, ReplicaReader reader, byte[] mark) {
    ContentId content = StoreKeys.idAtEnd(mark);
    byte[] newest = StoreKeys.newestSweep(content);
    byte[] due = Arrays.copyOfRange(mark, 1, 1 + Long.BYTES);
    Optional<byte[]> newestDue = reader.get(newest);
    if (newestDue.isPresent() && !Arrays.equals(newestDue.get(), due)) {
      // Something happened to it since: a later mark will come to it.
      return store.write(partition, unmark(mark).build());
    }
    WriteBatch.Builder batch = unmark(mark).delete(newest);
    if (newestDue.isPresent()) {
      batch.requireEquals(newest, due);
    }
    keys(reader, StoreKeys.holders(content)).forEach(batch::delete);
    if (reader.firstKey(StoreKeys.references(content)).isEmpty()) {
      batch.requireNoneBeginningWith(StoreKeys.references(content));
      batch.delete(StoreKeys.content(content)).delete(StoreKeys.header(content));
      chunks(reader, content).forEach(batch::delete);
    }
    // A reference or a mark that came in between leaves the content for the next sweep.
    return CompareAndSet.isApplied(store.write(partition, batch.build()))
        .thenAccept(isApplied -> {});
  }

  private static WriteBatch.Builder unmark(byte[] mark) {
    return WriteBatch.builder().markFreesSpace().delete(mark);
  }

  private static List<byte[]> chunks(ReplicaReader reader, ContentId content) {
    Optional<byte[]> head = reader.get(StoreKeys.content(content));
    if (head.isPresent()) {
      try {
        StoredContent stored = StoredContent.parseFrom(head.get());
        List<byte[]> chunks = new ArrayList<>();
        for (int i = 0; (long) i * stored.getChunkBytes() < stored.getSize(); i++) {
          chunks.add(StoreKeys.chunk(content, i));
        }
        return chunks;
      } catch (InvalidProtocolBufferException e) {
        log.error("Content {} has a damaged head, looking for its chunks", content, e);
      }
    }
    // An upload that did not come to its end: nothing says how many there are.
    return keys(reader, StoreKeys.chunks(content));
  }

  private static List<byte[]> keys(ReplicaReader reader, KeyRange range) {
    List<byte[]> keys = new ArrayList<>();
    try (KeyValueScan scan = reader.scan(range)) {
      scan.forEachRemaining(pair -> keys.add(pair.key()));
    }
    return keys;
  }

  private static List<byte[]> firstKeys(ReplicaReader reader, KeyRange range) {
    List<byte[]> keys = new ArrayList<>();
    try (KeyValueScan scan = reader.scan(range)) {
      while (keys.size() < MAX_CONCURRENT_SWEEPS && scan.hasNext()) {
        keys.add(scan.next().key());
      }
    }
    return keys;
  }
}
