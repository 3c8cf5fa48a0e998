package dev.staffetta.undelete;

import dev.staffetta.async.Stages;
import dev.staffetta.store.Store;
import dev.staffetta.store.deleted.DueTask;
import dev.staffetta.store.jobs.DueQueue;
import dev.staffetta.store.jobs.Job;
import dev.staffetta.store.jobs.JobTimer;
import dev.staffetta.store.jobs.LeaderJob;
import dev.staffetta.store.keys.DueIndex;
import dev.staffetta.store.keys.KeyValueScan;
import dev.staffetta.store.table.Tables;
import dev.staffetta.store.table.Transaction;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Runs the {@link DueTask}s of the partitions that this node leads. A task stays in the store until
 * it is finished. The tasks of one name and kind share one {@link TimeSlice} in a round, so a large
 * account does not hold up the others.
 */
final class DueTaskRunner {
  private static final Logger log = LoggerFactory.getLogger(DueTaskRunner.class);

  private static final int TASKS_PER_READ = 1000;
  private static final int MAX_CONCURRENT_TASK_GROUPS = 4;

  private final Store store;
  private final RetentionPolicy retentionPolicy;
  private final DueQueue due;
  private final Handler handler;
  private final Supplier<TimeSlice> newSlice;
  private final ActorSystem<?> system;
  private final Duration interval;

  /** Runs tasks that have the same name and kind, and returns those that are finished. */
  @FunctionalInterface
  interface Handler {
    CompletionStage<List<DueTask>> run(List<DueTask> tasks, TimeSlice slice);
  }

  private record Group(String name, DueTask.Kind kind) {
    static Group of(DueTask task) {
      return new Group(task.name(), task.kind());
    }

    String taskName() {
      return name + "/" + kind.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  DueTaskRunner(
      ActorSystem<?> system,
      Store store,
      RetentionPolicy retentionPolicy,
      Handler handler,
      Supplier<TimeSlice> newSlice,
      Duration interval) {
    this.store = store;
    this.retentionPolicy = retentionPolicy;
    this.handler = handler;
    this.due = new DueQueue(store, DueIndex.UNDELETE_TASK, retentionPolicy::now, TASKS_PER_READ);
    this.newSlice = newSlice;
    this.system = system;
    this.interval = interval;
  }

  /** Starts the periodic runs, which continue until the actor system terminates. */
  void start() {
    new LeaderJob(
            Job.EXPIRY,
            Level.DEBUG,
            store,
            partition -> retentionPolicy.isUpgraded() ? runRound(partition) : Stages.done())
        .start(JobTimer.of(system), interval, due::mayHaveWork);
  }

  CompletionStage<Void> runRound(int partition) {
    Map<Group, TimeSlice> slices = new ConcurrentHashMap<>();
    return due.drain(partition, entries -> run(partition, entries, slices));
  }

  private CompletionStage<Void> run(
      int partition, List<KeyValueScan.Pair> entries, Map<Group, TimeSlice> slices) {
    Collection<List<DueTask>> groups =
        entries.stream()
            .flatMap(entry -> parse(entry).stream())
            .collect(Collectors.groupingBy(Group::of))
            .values();
    return Source.from(List.copyOf(groups))
        .mapAsyncUnordered(MAX_CONCURRENT_TASK_GROUPS, tasks -> attempt(tasks, slices))
        .mapConcat(finished -> finished)
        .runWith(Sink.seq(), system)
        .thenCompose(finished -> delete(partition, finished));
  }

  private Optional<DueTask> parse(KeyValueScan.Pair entry) {
    return store
        .jobs()
        .runInline(Job.EXPIRY, DueQueue.keyName(entry), () -> DueTask.parse(entry.key()))
        .flatMap(task -> task);
  }

  private CompletionStage<List<DueTask>> attempt(
      List<DueTask> tasks, Map<Group, TimeSlice> slices) {
    Group group = Group.of(tasks.get(0));
    if (slices.containsKey(group) && slices.get(group).isOver()) {
      return CompletableFuture.completedStage(List.of());
    }
    TimeSlice slice = slices.computeIfAbsent(group, first -> newSlice.get());
    return store
        .jobs()
        .run(Job.EXPIRY, group.taskName(), List.<DueTask>of(), () -> handler.run(tasks, slice))
        .exceptionally(
            failure -> {
              log.info(
                  "{} for {} failed and will be retried: {}",
                  group.kind(),
                  group.name(),
                  failure.toString());
              return List.of();
            });
  }

  private CompletionStage<Void> delete(int partition, List<DueTask> tasks) {
    Transaction change = new Tables(store).inPartition(partition).transaction();
    tasks.forEach(task -> change.delete(DueTask.TABLE, task));
    return change.commit();
  }
}
