package dev.staffetta.domain.rotation;

import dev.staffetta.async.Stages;
import dev.staffetta.journal.KeyChangingEvent;
import dev.staffetta.model.DomainSettings;
import dev.staffetta.model.Refusal;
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
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Advances the key rotations that are due, in the partitions that this node leads.
 *
 * <p>The date index has the keys {@code 91, seconds since 1970 (8), domain, 0}. An entry is only a
 * reminder, which is deleted once its step is done, so the next leader repeats what a crash
 * interrupted. A domain without a rotation or a schedule has none.
 */
public final class RotationSchedule {
  private static final Logger log = LoggerFactory.getLogger(RotationSchedule.class);

  private static final Duration INTERVAL = Duration.ofSeconds(10);
  private static final Duration RETRY_DELAY = Duration.ofMinutes(10);
  private static final int DOMAINS_PER_READ = 50;

  private final DueQueue due;
  private final LeaderJob job;
  private final JobControl jobs;
  private final DkimKeyRotator rotator;
  private final Clock clock;

  public RotationSchedule(Store store, DkimKeyRotator rotator, Clock clock) {
    this.due = new DueQueue(store, DueIndex.DKIM_ROTATION, clock, DOMAINS_PER_READ);
    this.jobs = store.jobs();
    this.job = new LeaderJob(Job.DKIM_ROTATION, Level.DEBUG, store, this::advanceDue);
    this.rotator = rotator;
    this.clock = clock;
  }

  /** The index entry to write with a domain's changed settings, if they concern rotation. */
  public static List<KeyChangingEvent.KeyChange> onChange(String domain, DomainSettings settings) {
    return settings.get(DomainSettings.DKIM_ROTATION).isEmpty()
            && settings.get(DomainSettings.DKIM_STATE).isEmpty()
        ? List.of()
        : List.of(
            KeyChangingEvent.KeyChange.put(
                DueIndex.DKIM_ROTATION.key(Instant.EPOCH).text(domain).build(),
                DueIndex.uniqueValue()));
  }

  /** Runs until the actor system ends. */
  public void start(ActorSystem<?> system) {
    JobTimer.of(system).every(INTERVAL, this::runDue);
  }

  /** One domain at a time, since a step may generate a key. */
  CompletionStage<?> runDue() {
    return job.runSequentially();
  }

  private CompletionStage<Void> advanceDue(int partition) {
    return due.drain(
        partition, entries -> Stages.each(entries, entry -> advance(partition, entry)));
  }

  private CompletionStage<?> advance(int partition, KeyValueScan.Pair entry) {
    String task = due.taskName(entry);
    return jobs.run(
            Job.DKIM_ROTATION,
            task,
            false,
            () ->
                advance(due.index().texts(entry.key()).get(0))
                    .thenCompose(next -> complete(partition, entry, next)))
        .exceptionallyCompose(
            failure -> {
              log.warn(
                  "{}: the DKIM key rotation is postponed: {}",
                  task,
                  Refusal.of(failure).getMessage());
              return complete(partition, entry, Optional.of(clock.instant().plus(RETRY_DELAY)));
            });
  }

  /** Returns when the domain's next step is due. */
  private CompletionStage<Optional<Instant>> advance(String domain) {
    return rotator
        .advance(domain)
        .exceptionallyCompose(
            failure ->
                isDomainGone(Refusal.of(failure))
                    ? CompletableFuture.completedStage(Optional.empty())
                    : CompletableFuture.failedStage(failure));
  }

  private static boolean isDomainGone(Refusal refusal) {
    return refusal.code() == Refusal.Code.NONEXISTENT
        && refusal.getMessage().startsWith("there is no domain");
  }

  /** Never fails. */
  private CompletionStage<Boolean> complete(
      int partition, KeyValueScan.Pair entry, Optional<Instant> next) {
    return Stages.done()
        .thenCompose(start -> due.complete(partition, entry, next))
        .exceptionally(stillDue -> false);
  }
}
