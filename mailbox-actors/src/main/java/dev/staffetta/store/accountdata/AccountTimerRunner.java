package dev.staffetta.store.accountdata;

import com.google.common.collect.ListMultimap;
import com.google.common.collect.Multimaps;
import dev.staffetta.async.Stages;
import dev.staffetta.model.AccountId;
import dev.staffetta.ports.accountdata.AccountDataType;
import dev.staffetta.ports.accountdata.AccountDataTypes;
import dev.staffetta.store.Store;
import dev.staffetta.store.jobs.DueQueue;
import dev.staffetta.store.jobs.Job;
import dev.staffetta.store.jobs.JobControl;
import dev.staffetta.store.jobs.JobTimer;
import dev.staffetta.store.jobs.LeaderJob;
import dev.staffetta.store.keys.DueIndex;
import dev.staffetta.store.keys.KeyValueScan;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Runs the handlers of due timers of per-account data, in the partitions that this node leads. A
 * timer stays due in the store until it has been handled, so if the node crashes first, the next
 * leader handles it.
 *
 * <p>A task is an account's timers of one type. A node never runs a task twice at once, and a slow
 * task goes on beside the following rounds.
 *
 * <p>Submissions are a job of their own, because all mail from webmail depends on them.
 */
final class AccountTimerRunner {
  private static final Logger log = LoggerFactory.getLogger(AccountTimerRunner.class);

  private static final Duration INTERVAL = Duration.ofSeconds(1);

  /** Per partition. */
  private static final int MAX_CONCURRENT_TIMERS = 20;

  /** With more running tasks on this node, a round waits for its slow ones too. */
  private static final int MAX_BACKGROUND_TASKS = 200;

  private final Job job;
  private final DueQueue due;
  private final JobControl jobs;
  private final Map<String, Function<AccountId, CompletionStage<Void>>> handlers;
  private final Set<String> runningTasks = ConcurrentHashMap.newKeySet();

  AccountTimerRunner(
      Job job,
      Store store,
      Clock clock,
      Map<String, Function<AccountId, CompletionStage<Void>>> handlers) {
    this.job = job;
    this.due = new DueQueue(store, DueIndex.ACCOUNT_DATA, clock, MAX_CONCURRENT_TIMERS);
    this.jobs = store.jobs();
    this.handlers = handlers;
  }

  /** False if the job is paused, or an account's timers of this type are set aside. */
  static boolean mayRun(JobControl jobs, AccountId account, AccountDataType type) {
    String task = account.key() + "/" + type.name();
    return jobs.mayRun(jobOf(task), task);
  }

  void start(ActorSystem<?> system) {
    new LeaderJob(job, Level.DEBUG, due.store(), this::runDue)
        .start(JobTimer.of(system), INTERVAL, due::mayHaveWork);
  }

  CompletionStage<?> runDue(int partition) {
    return due.drain(partition, entries -> runBatch(partition, entries));
  }

  private CompletionStage<?> runBatch(int partition, List<KeyValueScan.Pair> entries) {
    ListMultimap<String, KeyValueScan.Pair> byTask = Multimaps.index(entries, due::taskName);
    CompletableFuture<List<Boolean>> batch =
        Stages.map(byTask.keySet(), task -> attempt(partition, task, byTask.get(task)))
            .toCompletableFuture();
    return runningTasks.size() > MAX_BACKGROUND_TASKS
        ? batch
        : batch.completeOnTimeout(List.of(), INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
  }

  private CompletionStage<Boolean> attempt(
      int partition, String task, List<KeyValueScan.Pair> timers) {
    if (jobOf(task) != job || !runningTasks.add(task)) {
      return CompletableFuture.completedStage(false);
    }
    return jobs.run(job, task, false, () -> run(partition, timers))
        .exceptionally(
            failure -> {
              log.info("The timer {} failed and will be retried", task, failure);
              return false;
            })
        .whenComplete((hasRun, failure) -> runningTasks.remove(task));
  }

  private static Job jobOf(String task) {
    return task.endsWith("/" + AccountDataTypes.SUBMISSIONS.name())
        ? Job.SUBMISSIONS
        : Job.ACCOUNT_TIMERS;
  }

  private CompletionStage<Boolean> run(int partition, List<KeyValueScan.Pair> timers) {
    List<String> subject = due.index().texts(timers.get(0).key());
    String account = subject.get(0);
    String type = subject.get(1);
    if (!handlers.containsKey(type)) {
      // A later release may know this type.
      return CompletableFuture.completedStage(false);
    }
    return handlers
        .get(type)
        .apply(AccountId.ofKey(account))
        .thenCompose(
            done -> Stages.map(timers, timer -> due.complete(partition, timer, Optional.empty())))
        .thenApply(completed -> true);
  }
}
