package dev.staffetta.store.jobs;

import dev.staffetta.store.keys.ReplicaReader;
import dev.staffetta.store.keys.WriteBatch;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.IntStream;

/** What a background job needs of this node's store. */
public interface LocalPartitions {
  int partitions();

  boolean leads(int partition);

  /** See {@link JobControl#isPaused}. */
  boolean isPaused(Job job);

  /** The index of the last log entry that the local replica has applied; -1 if there is none. */
  long appliedIndex(int partition);

  <T> CompletionStage<T> read(int partition, Function<ReplicaReader, T> reading);

  CompletionStage<Void> write(int partition, WriteBatch batch);

  default List<Integer> ledPartitions() {
    return IntStream.range(0, partitions()).filter(this::leads).boxed().toList();
  }
}
