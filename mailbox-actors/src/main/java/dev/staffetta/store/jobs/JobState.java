package dev.staffetta.store.jobs;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Maps;
import com.google.common.collect.Multiset;
import dev.staffetta.store.proto.StoredJobState;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The paused jobs and the failing tasks of the cluster.
 *
 * @param version rises with each stored change
 * @param paused by {@link Job#key}
 */
public record JobState(long version, Set<String> paused, Map<TaskId, FailingTask> tasks) {
  static final JobState INITIAL = new JobState(0, Set.of(), Map.of());

  /** Keeps the stored value small. If more tasks fail, the cause is common to all. */
  static final int MAX_TASKS_PER_JOB = 200;

  private static final Comparator<FailingTask> KEPT_FIRST =
      Comparator.comparingInt(FailingTask::attempts)
          .thenComparing(task -> task.isSetAside() ? -task.time().toEpochMilli() : 0)
          .thenComparing(FailingTask::time)
          .reversed();

  public JobState {
    paused = Set.copyOf(paused);
    tasks = Map.copyOf(tasks);
  }

  public boolean isPaused(Job job) {
    return paused.contains(job.key());
  }

  /** The tasks of a job that are set aside, by name. */
  public List<FailingTask> setAside(Job job) {
    return tasks.values().stream()
        .filter(task -> task.isSetAside() && task.id().job().equals(job.key()))
        .sorted(Comparator.comparing(task -> task.id().name()))
        .toList();
  }

  JobState withPaused(Job job, boolean isPaused) {
    Set<String> names = new HashSet<>(paused);
    if (isPaused) {
      names.add(job.key());
    } else {
      names.remove(job.key());
    }
    return new JobState(version, names, tasks);
  }

  JobState without(Predicate<FailingTask> isRemoved) {
    return new JobState(version, paused, Maps.filterValues(tasks, task -> !isRemoved.test(task)));
  }

  /**
   * Applies the outcomes of attempts.
   *
   * @param outcomes an empty one resets the task's counts
   */
  JobState with(Map<TaskId, Optional<FailingTask>> outcomes, Instant now) {
    Map<TaskId, FailingTask> all = new HashMap<>(without(task -> task.isExpired(now)).tasks);
    outcomes.forEach(
        (id, outcome) ->
            all.compute(id, (same, old) -> after(Optional.ofNullable(old), outcome).orElse(null)));
    Multiset<String> jobs = HashMultiset.create();
    for (FailingTask task : all.values().stream().sorted(KEPT_FIRST).toList()) {
      if (jobs.add(task.id().job(), 1) >= MAX_TASKS_PER_JOB) {
        all.remove(task.id());
      }
    }
    return new JobState(version, paused, all);
  }

  /** A task's counts after an outcome. Only an operator releases one that is set aside. */
  static Optional<FailingTask> after(Optional<FailingTask> before, Optional<FailingTask> outcome) {
    return before
        .filter(FailingTask::isSetAside)
        .or(() -> outcome.map(next -> before.map(old -> old.merge(next)).orElse(next)));
  }

  JobState nextVersion() {
    return new JobState(version + 1, paused, tasks);
  }

  static JobState of(StoredJobState stored) {
    Map<TaskId, FailingTask> tasks = new HashMap<>();
    stored.getTasksList().stream().map(FailingTask::of).forEach(task -> tasks.put(task.id(), task));
    return new JobState(stored.getVersion(), Set.copyOf(stored.getPausedList()), tasks);
  }

  StoredJobState.Builder toProto() {
    return StoredJobState.newBuilder()
        .setVersion(version)
        .addAllPaused(paused)
        .addAllTasks(tasks.values().stream().map(FailingTask::toProto).toList());
  }
}
