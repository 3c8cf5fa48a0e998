package dev.staffetta.domain.rotation;

import com.google.common.primitives.Longs;
import dev.staffetta.journal.KeyChangingEvent;
import dev.staffetta.model.DomainSettings;
import dev.staffetta.model.Refusal;
import dev.staffetta.store.Store;
import dev.staffetta.store.keys.KeyFamily;
import dev.staffetta.store.keys.KeyRange;
import dev.staffetta.store.keys.KeyValueScan;
import dev.staffetta.store.keys.ReplicaReader;
import dev.staffetta.store.keys.WriteBatch;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Advances the key rotations that are due, in the partitions that this node leads.
 *
 * <p>The date index has the keys {@code 91, seconds since 1970 (8), domain, 0}. An entry is only a
 * reminder, which is deleted once its step is done, so the next leader repeats what a crash
 * interrupted. A domain without a rotation or a schedule has none.
 */
public final class RotationSchedule {
  private static final Logger log = LoggerFactory.getLogger(RotationSchedule.class);

  private static final int DOMAIN_OFFSET = 1 + Long.BYTES;
  private static final Duration INTERVAL = Duration.ofSeconds(10);
  private static final Duration RETRY_DELAY = Duration.ofMinutes(10);
  private static final int MAX_PER_PARTITION = 50;

  private final Store store;
  private final DkimKeyRotator rotator;
  private final Clock clock;
  private final AtomicBoolean isRunning = new AtomicBoolean();

  public RotationSchedule(Store store, DkimKeyRotator rotator, Clock clock) {
    this.store = store;
    this.rotator = rotator;
    this.clock = clock;
  }

  /** The index entry to write with a domain's changed settings, if they concern rotation. */
  public static List<KeyChangingEvent.KeyChange> onChange(String domain, DomainSettings settings) {
    return settings.get(DomainSettings.DKIM_ROTATION).isEmpty()
            && settings.get(DomainSettings.DKIM_STATE).isEmpty()
        ? List.of()
        : List.of(KeyChangingEvent.KeyChange.put(key(Instant.EPOCH, domain), unique()));
  }

  /** Runs until the actor system ends. */
  public void start(ActorSystem<?> system) {
    system
        .scheduler()
        .scheduleWithFixedDelay(
            INTERVAL,
            INTERVAL,
            () -> {
              if (!isRunning.getAndSet(true)) {
                runDue().whenComplete((done, failure) -> isRunning.set(false));
              }
            },
            system.executionContext());
  }

  /** One domain at a time, since a step may generate a key. */
  CompletionStage<Void> runDue() {
    CompletionStage<Void> all = CompletableFuture.completedStage(null);
    for (int partition : IntStream.range(0, store.partitions()).filter(store::leads).toArray()) {
      all =
          all.thenCompose(before -> store.read(partition, this::due))
              .thenCompose(due -> run(partition, due))
              .exceptionally(
                  failure -> {
                    log.debug("Partition {}: DKIM key rotations postponed", partition, failure);
                    return null;
                  });
    }
    return all;
  }

  private List<KeyValueScan.Pair> due(ReplicaReader replica) {
    List<KeyValueScan.Pair> due = new ArrayList<>();
    try (KeyValueScan scan =
        replica.scan(
            new KeyRange(
                KeyFamily.DKIM_ROTATION.range().from(), key(clock.instant().plusSeconds(1), "")))) {
      while (scan.hasNext() && due.size() < MAX_PER_PARTITION) {
        due.add(scan.next());
      }
    }
    return due;
  }

  private CompletionStage<Void> run(int partition, List<KeyValueScan.Pair> due) {
    CompletionStage<Void> all = CompletableFuture.completedStage(null);
    for (KeyValueScan.Pair entry : due) {
      all = all.thenCompose(before -> run(partition, entry));
    }
    return all;
  }

  private CompletionStage<Void> run(int partition, KeyValueScan.Pair entry) {
    String domain =
        new String(
            entry.key(),
            DOMAIN_OFFSET,
            entry.key().length - DOMAIN_OFFSET - 1,
            StandardCharsets.UTF_8);
    return rotator
        .advance(domain)
        .exceptionally(failure -> afterFailure(domain, Refusal.of(failure)))
        .thenCompose(
            next -> {
              // The requirement keeps an entry that a change of settings has written meanwhile.
              WriteBatch.Builder batch =
                  WriteBatch.builder().markFreesSpace().requireEquals(entry.key(), entry.value());
              Optional<byte[]> nextKey = next.map(time -> key(time, domain));
              if (nextKey.filter(key -> Arrays.equals(key, entry.key())).isEmpty()) {
                batch.delete(entry.key());
              }
              nextKey.ifPresent(key -> batch.put(key, unique()));
              return store.write(partition, batch.build()).exceptionally(stillDue -> null);
            });
  }

  private Optional<Instant> afterFailure(String domain, Refusal refusal) {
    if (refusal.code() == Refusal.Code.NONEXISTENT
        && refusal.getMessage().startsWith("there is no domain")) {
      return Optional.empty();
    }
    log.warn("{}: the DKIM key rotation is postponed: {}", domain, refusal.getMessage());
    return Optional.of(clock.instant().plus(RETRY_DELAY));
  }

  private static byte[] key(Instant due, String domain) {
    return KeyFamily.DKIM_ROTATION.key().int64(due.getEpochSecond()).text(domain).build();
  }

  private static byte[] unique() {
    return Longs.toByteArray(ThreadLocalRandom.current().nextLong());
  }
}
