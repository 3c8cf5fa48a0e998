package dev.staffetta.undelete;

import com.google.common.collect.Streams;
import dev.staffetta.async.Stages;
import dev.staffetta.store.Store;
import dev.staffetta.store.deleted.DueTask;
import dev.staffetta.store.keys.KeyRange;
import dev.staffetta.store.keys.KeyValueScan;
import dev.staffetta.store.keys.ReplicaReader;
import dev.staffetta.store.keys.WriteBatch;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link DueTask}s of the partitions that this node leads. A task stays in the store until
 * it has succeeded, so after a crash the next leader runs it. While none is due, a check costs one
 * local seek per partition.
 */
final class DueTaskRunner {
  private static final Logger log = LoggerFactory.getLogger(DueTaskRunner.class);

  private static final int TASKS_PER_READ = 1000;
  private static final int CONCURRENT_NAMES = 4;

  private final Store store;
  private final RetentionPolicy policy;
  private final Handler handler;
  private final ActorSystem<?> system;
  private final Duration interval;

  /** The partitions whose last run has not ended. */
  private final Set<Integer> running = ConcurrentHashMap.newKeySet();

  /** Runs tasks that have the same name and kind. */
  @FunctionalInterface
  interface Handler {
    CompletionStage<?> run(List<DueTask> tasks);
  }

  DueTaskRunner(
      ActorSystem<?> system,
      Store store,
      RetentionPolicy policy,
      Handler handler,
      Duration interval) {
    this.store = store;
    this.policy = policy;
    this.handler = handler;
    this.system = system;
    this.interval = interval;
  }

  /** Runs until the system ends. */
  void start() {
    system
        .scheduler()
        .scheduleWithFixedDelay(interval, interval, this::runAll, system.executionContext());
  }

  private void runAll() {
    for (int partition = 0; partition < store.partitions(); partition++) {
      if (store.leads(partition) && policy.isUpgraded() && running.add(partition)) {
        run(partition);
      }
    }
  }

  private void run(int partition) {
    Stages.repeat(DueTask.dueBefore(policy.now()), rest -> runPage(partition, rest))
        .whenComplete(
            (done, failure) -> {
              running.remove(partition);
              if (failure != null) {
                log.debug("Partition {}: expiry postponed: {}", partition, failure.toString());
              }
            });
  }

  /** Goes on behind tasks that failed, so that none of them holds up the others. */
  private CompletionStage<Optional<KeyRange>> runPage(int partition, KeyRange range) {
    return store
        .read(partition, reader -> firstKeys(reader, range))
        .thenCompose(
            keys -> {
              if (keys.isEmpty() || !store.leads(partition)) {
                return CompletableFuture.completedStage(Optional.empty());
              }
              Collection<List<DueTask>> groups =
                  keys.stream()
                      .flatMap(key -> DueTask.parse(key).stream())
                      .collect(Collectors.groupingBy(task -> Map.entry(task.name(), task.kind())))
                      .values();
              return Source.from(List.copyOf(groups))
                  .mapAsyncUnordered(CONCURRENT_NAMES, this::attempt)
                  .mapConcat(succeeded -> succeeded)
                  .runWith(Sink.seq(), system)
                  .thenCompose(succeeded -> delete(partition, succeeded))
                  .thenApply(done -> Optional.of(range.after(keys.get(keys.size() - 1))));
            });
  }

  private CompletionStage<List<DueTask>> attempt(List<DueTask> tasks) {
    return Stages.done()
        .thenCompose(start -> handler.run(tasks))
        .thenApply(done -> tasks)
        .exceptionally(
            failure -> {
              DueTask task = tasks.get(0);
              log.info(
                  "{} for {} failed and will be retried: {}",
                  task.kind(),
                  task.name(),
                  failure.toString());
              return List.of();
            });
  }

  private CompletionStage<Void> delete(int partition, List<DueTask> tasks) {
    WriteBatch.Builder batch = WriteBatch.builder().markFreesSpace();
    tasks.forEach(task -> batch.delete(task.key()));
    return tasks.isEmpty() ? Stages.done() : store.write(partition, batch.build());
  }

  private static List<byte[]> firstKeys(ReplicaReader reader, KeyRange range) {
    try (KeyValueScan scan = reader.scan(range)) {
      return Streams.stream(scan).limit(TASKS_PER_READ).map(KeyValueScan.Pair::key).toList();
    }
  }
}
