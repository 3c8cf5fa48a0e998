package dev.staffetta.store.content;

import dev.staffetta.async.Stages;
import dev.staffetta.model.Refusal;
import dev.staffetta.store.Store;
import dev.staffetta.store.api.StoreException;
import dev.staffetta.store.keys.KeyRange;
import dev.staffetta.store.keys.KeyValueScan;
import dev.staffetta.store.keys.ReplicaReader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Reads the values of content keys from the local replica or the leader. They are immutable, so the
 * local replica is as good as any; what it lacks (it may lag, or not exist) is requested from the
 * partition's leader, which has everything that was acknowledged.
 */
final class ContentValueReader {
  /** Content metadata records per request to the leader; each is a few KB. */
  static final int HEADS_PER_REQUEST = 64;

  /** Headers per request to the leader: half a megabyte at most. */
  static final int HEADERS_PER_REQUEST = 32;

  /** Chunks per request to the leader: half a megabyte. */
  static final int CHUNKS_PER_REQUEST = 8;

  private final Store store;

  ContentValueReader(Store store) {
    this.store = store;
  }

  /**
   * Reads from this node's replica, if there is one.
   *
   * @return the result; empty if the replica lacks some of the data, or cannot be read now
   */
  <T> CompletionStage<Optional<T>> readLocal(int partition, Function<ReplicaReader, T> reading) {
    if (!store.hasReplica(partition)) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    return store
        .read(partition, reader -> Optional.of(reading.apply(reader)))
        .exceptionallyCompose(
            failure -> {
              Throwable cause = Stages.cause(failure);
              return isLocallyUnavailable(cause)
                  ? CompletableFuture.completedFuture(Optional.empty())
                  : CompletableFuture.failedFuture(cause);
            });
  }

  /**
   * Whether the local replica is closing, being installed, lagging or absent, so that another
   * replica may succeed.
   */
  private static boolean isLocallyUnavailable(Throwable cause) {
    return cause instanceof StoreException
        || (cause instanceof Refusal refusal
            && (refusal.code() == Refusal.Code.NONEXISTENT
                || refusal.code() == Refusal.Code.UNAVAILABLE));
  }

  /**
   * Collects the values of keys from the local replica, then from the leader; keys without a value
   * are omitted.
   *
   * @param keysPerRequest keys per request to the leader
   */
  CompletionStage<CollectedValues> collect(
      int partition, List<byte[]> keys, int keysPerRequest, CollectedValues collected) {
    return readLocal(partition, reader -> keys.stream().map(reader::get).toList())
        .thenCompose(
            found -> {
              List<byte[]> missing = new ArrayList<>();
              for (int i = 0; i < keys.size(); i++) {
                Optional<byte[]> value = found.isPresent() ? found.get().get(i) : Optional.empty();
                if (value.isPresent()) {
                  collected.put(keys.get(i), value.get());
                } else {
                  missing.add(keys.get(i));
                }
              }
              return collectAtLeader(partition, missing, keysPerRequest, collected);
            });
  }

  private CompletionStage<CollectedValues> collectAtLeader(
      int partition, List<byte[]> keys, int keysPerRequest, CollectedValues collected) {
    if (keys.isEmpty()) {
      return CompletableFuture.completedFuture(collected);
    }
    List<byte[]> requestedKeys = keys.subList(0, Math.min(keysPerRequest, keys.size()));
    return store
        .getAtLeader(partition, requestedKeys)
        .thenCompose(
            values -> {
              for (int i = 0; i < requestedKeys.size(); i++) {
                byte[] key = requestedKeys.get(i);
                values.get(i).ifPresent(value -> collected.put(key, value));
              }
              return collectAtLeader(
                  partition,
                  keys.subList(requestedKeys.size(), keys.size()),
                  keysPerRequest,
                  collected);
            });
  }

  /** Collected values, readable like a replica. Not thread-safe. */
  static final class CollectedValues implements ReplicaReader {
    private final Map<ByteBuffer, byte[]> values = new HashMap<>();

    private void put(byte[] key, byte[] value) {
      values.put(ByteBuffer.wrap(key), value);
    }

    @Override
    public Optional<byte[]> get(byte[] key) {
      return Optional.ofNullable(values.get(ByteBuffer.wrap(key)));
    }

    @Override
    public KeyValueScan scan(KeyRange range) {
      throw new UnsupportedOperationException("only values of single keys were expected");
    }
  }
}
