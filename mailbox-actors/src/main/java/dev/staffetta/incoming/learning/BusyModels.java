package dev.staffetta.incoming.learning;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import dev.staffetta.journal.ReplicaStates.Numbered;
import dev.staffetta.junk.JunkModel;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Caches frequently used spam models that live on other nodes, above all those of domains, because
 * asking another node costs more than classifying the message. No caller waits for a copy to load.
 * Thread-safe.
 */
final class BusyModels {
  private static final Logger log = LoggerFactory.getLogger(BusyModels.class);

  /** A model is busy that is wanted so often within {@link #LATELY}. */
  static final int OFTEN = 20;

  /** A copy that was not brought up to date for so long makes room for others. */
  static final Duration LATELY = Duration.ofSeconds(30);

  /** No mail is judged by what is older. */
  static final Duration FRESH = Duration.ofSeconds(5);

  /** Each takes up to 1.8 MB. */
  static final int MOST = 24;

  private static final Duration RENEWED_AFTER = FRESH.dividedBy(2);
  private static final int MOST_COUNTED = 1_000;

  private final Replicas replicas;
  private final LongSupplier nanos;

  /** Guarded by this, as are the copies and all that they have. */
  private final Cache<String, Wanted> wanted =
      CacheBuilder.newBuilder().concurrencyLevel(1).maximumSize(MOST_COUNTED).build();

  private final Map<String, Copy> copies = new HashMap<>();

  /** Where copies come from. */
  interface Replicas {
    /** Whether a memory lives elsewhere, and can be read here. */
    boolean has(String memory);

    /** What it has now, by what it had. */
    CompletionStage<Numbered<Lessons>> since(String memory, Numbered<Lessons> earlier);
  }

  private record Wanted(long sinceNanos, int times) {}

  private static final class Copy {
    Numbered<Lessons> lessons = new Numbered<>(0, Lessons.NONE);
    long freshUntilNanos;
    long readNanos;
    boolean isBeingRead;

    Copy(long nowNanos) {
      freshUntilNanos = nowNanos;
      readNanos = nowNanos - RENEWED_AFTER.toNanos();
    }
  }

  BusyModels(Replicas replicas, LongSupplier nanos) {
    this.replicas = replicas;
    this.nanos = nanos;
  }

  /** Empty: its entity is to be asked. */
  synchronized Optional<JunkModel> of(String memory) {
    if (!replicas.has(memory)) {
      copies.remove(memory);
      return Optional.empty();
    }
    long now = nanos.getAsLong();
    Copy copy = copies.get(memory);
    if (copy == null) {
      copies.values().removeIf(old -> now - old.readNanos > LATELY.toNanos());
      if (!isBusy(memory, now) || copies.size() >= MOST) {
        return Optional.empty();
      }
      copy = new Copy(now);
      copies.put(memory, copy);
    }
    if (!copy.isBeingRead && now - copy.readNanos >= RENEWED_AFTER.toNanos()) {
      renew(memory, copy, now);
    }
    // Only its entity reads what was judged, and that may have died with its node.
    boolean isWhole = copy.lessons.state().unread().isEmpty();
    return isWhole && copy.freshUntilNanos - now > 0
        ? Optional.of(copy.lessons.state().model())
        : Optional.empty();
  }

  private boolean isBusy(String memory, long now) {
    Wanted before = wanted.getIfPresent(memory);
    Wanted after =
        before == null || now - before.sinceNanos() > LATELY.toNanos()
            ? new Wanted(now, 1)
            : new Wanted(before.sinceNanos(), before.times() + 1);
    wanted.put(memory, after);
    return after.times() >= OFTEN;
  }

  private void renew(String memory, Copy copy, long now) {
    copy.isBeingRead = true;
    copy.readNanos = now;
    replicas
        .since(memory, copy.lessons)
        .whenComplete((lessons, failure) -> read(memory, copy, lessons, failure));
  }

  private synchronized void read(
      String memory, Copy copy, Numbered<Lessons> lessons, Throwable failure) {
    copy.isBeingRead = false;
    if (failure == null) {
      copy.lessons = lessons;
      copy.freshUntilNanos = copy.readNanos + FRESH.toNanos();
    } else {
      log.debug("{}: what was taught cannot be read from the replica here", memory, failure);
    }
  }
}
