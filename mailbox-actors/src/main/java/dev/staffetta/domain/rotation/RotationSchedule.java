package dev.staffetta.domain.rotation;

import dev.staffetta.async.Stages;
import dev.staffetta.journal.KeyChangingEvent;
import dev.staffetta.model.DomainSettings;
import dev.staffetta.model.Refusal;
import dev.staffetta.store.Store;
import dev.staffetta.store.jobs.DueQueue;
import dev.staffetta.store.jobs.JobTimer;
import dev.staffetta.store.jobs.LeaderJob;
import dev.staffetta.store.keys.DueIndex;
import dev.staffetta.store.keys.KeyValueScan;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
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
  private static final int MAX_PER_PARTITION = 50;

  private final DueQueue due;
  private final LeaderJob job;
  private final DkimKeyRotator rotator;
  private final Clock clock;

  public RotationSchedule(Store store, DkimKeyRotator rotator, Clock clock) {
    this.due = new DueQueue(store, DueIndex.DKIM_ROTATION, clock, MAX_PER_PARTITION);
    this.job = new LeaderJob("DKIM key rotation", Level.DEBUG, store, this::advanceDue);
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
    return due.poll(partition)
        .thenCompose(entries -> Stages.each(entries, entry -> advance(partition, entry)));
  }

  private CompletionStage<?> advance(int partition, KeyValueScan.Pair entry) {
    String domain = due.index().texts(entry.key()).get(0);
    return rotator
        .advance(domain)
        .exceptionally(failure -> afterFailure(domain, Refusal.of(failure)))
        .thenCompose(next -> due.complete(partition, entry, next).exceptionally(stillDue -> false));
  }

  private Optional<Instant> afterFailure(String domain, Refusal refusal) {
    if (refusal.code() == Refusal.Code.NONEXISTENT
        && refusal.getMessage().startsWith("there is no domain")) {
      return Optional.empty();
    }
    log.warn("{}: the DKIM key rotation is postponed: {}", domain, refusal.getMessage());
    return Optional.of(clock.instant().plus(RETRY_DELAY));
  }
}
