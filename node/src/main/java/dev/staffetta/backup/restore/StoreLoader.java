package dev.staffetta.backup.restore;

import dev.staffetta.backup.source.Blocking;
import dev.staffetta.backup.storage.BackupException;
import dev.staffetta.model.Refusal;
import dev.staffetta.store.Store;
import dev.staffetta.store.api.DiskState;
import dev.staffetta.store.keys.WriteBatch;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** Writes to a store in large batches, several at a time, in bounded memory. Not thread-safe. */
final class StoreLoader {
  /** Leaves room for one more addition, so that a batch still fits into one log entry. */
  private static final int BATCH_BYTES = 640 << 10;

  private static final int MAX_OPEN_BYTES = 8 << 20;
  private static final int MAX_IN_FLIGHT = 4;

  private final Store store;
  private final Map<Integer, WriteBatch.Builder> openBatches = new HashMap<>();
  private final Map<Integer, Integer> openBytes = new HashMap<>();
  private final Deque<Write> inFlight = new ArrayDeque<>();
  private int totalOpenBytes;

  private record Write(int partition, WriteBatch batch, CompletionStage<Void> done) {}

  StoreLoader(Store store) {
    this.store = store;
  }

  /** Adds changes of about this size. They must be safe to apply twice. */
  void add(int partition, int bytes, Consumer<WriteBatch.Builder> changes) {
    changes.accept(openBatches.computeIfAbsent(partition, none -> WriteBatch.uncheckedBuilder()));
    totalOpenBytes += bytes;
    if (openBytes.merge(partition, bytes, Integer::sum) >= BATCH_BYTES) {
      send(partition);
    }
    if (totalOpenBytes >= MAX_OPEN_BYTES) {
      List.copyOf(openBatches.keySet()).forEach(this::send);
    }
  }

  /** Returns when everything is durable. */
  void flush() {
    List.copyOf(openBatches.keySet()).forEach(this::send);
    while (!inFlight.isEmpty()) {
      awaitOldest();
    }
  }

  private void send(int partition) {
    WriteBatch batch = openBatches.remove(partition).build();
    totalOpenBytes -= openBytes.remove(partition);
    if (inFlight.size() == MAX_IN_FLIGHT) {
      awaitOldest();
    }
    inFlight.add(new Write(partition, batch, store.write(partition, batch)));
  }

  private void awaitOldest() {
    Write write = inFlight.removeFirst();
    try {
      Blocking.await(write.done());
    } catch (Refusal e) {
      Blocking.retry(
          () -> {
            if (store.diskState() != DiskState.ROOMY) {
              throw new BackupException(
                  "the disk of the data directory is full; make room, and run the restore again",
                  e);
            }
            return Blocking.await(store.write(write.partition(), write.batch()));
          });
    }
  }
}
