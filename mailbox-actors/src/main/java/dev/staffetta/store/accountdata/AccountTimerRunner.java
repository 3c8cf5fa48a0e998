package dev.staffetta.store.accountdata;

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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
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
 * <p>Submissions are a job of their own, because all mail from webmail depends on them.
 */
final class AccountTimerRunner {
  private static final Logger log = LoggerFactory.getLogger(AccountTimerRunner.class);

  private static final Duration INTERVAL = Duration.ofSeconds(1);

  /** Per partition. */
  private static final int MAX_CONCURRENT_TIMERS = 20;

  private final Job job;
  private final DueQueue due;
  private final JobControl jobs;
  private final Map<String, Function<AccountId, CompletionStage<Void>>> handlers;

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
    return due.drain(partition, entries -> Stages.map(entries, entry -> attempt(partition, entry)));
  }

  private CompletionStage<Boolean> attempt(int partition, KeyValueScan.Pair entry) {
    String task = due.taskName(entry);
    if (jobOf(task) != job) {
      return CompletableFuture.completedStage(false);
    }
    return jobs.run(job, task, false, () -> run(partition, entry))
        .exceptionally(
            failure -> {
              log.info("The timer {} failed and will be retried", task, failure);
              return false;
            });
  }

  private static Job jobOf(String task) {
    return task.endsWith("/" + AccountDataTypes.SUBMISSIONS.name())
        ? Job.SUBMISSIONS
        : Job.ACCOUNT_TIMERS;
  }

  private CompletionStage<Boolean> run(int partition, KeyValueScan.Pair entry) {
    List<String> subject = due.index().texts(entry.key());
    String account = subject.get(0);
    String type = subject.get(1);
    if (!handlers.containsKey(type)) {
      // A later release may know this type.
      return CompletableFuture.completedStage(false);
    }
    return handlers
        .get(type)
        .apply(AccountId.ofKey(account))
        .thenCompose(done -> due.complete(partition, entry, Optional.empty()));
  }
}
