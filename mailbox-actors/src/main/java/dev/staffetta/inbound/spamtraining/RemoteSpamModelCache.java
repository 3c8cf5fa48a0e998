package dev.staffetta.inbound.spamtraining;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import dev.staffetta.journal.ReplicaStateReader.VersionedState;
import dev.staffetta.spam.SpamModel;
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
final class RemoteSpamModelCache {
  private static final Logger log = LoggerFactory.getLogger(RemoteSpamModelCache.class);

  /** A model is busy that is wanted so often within {@link #ACTIVITY_WINDOW}. */
  static final int HOT_REQUEST_COUNT = 20;

  /** A copy that was not brought up to date for so long makes room for others. */
  static final Duration ACTIVITY_WINDOW = Duration.ofSeconds(30);

  /** No mail is judged by what is older. */
  static final Duration MAX_STALENESS = Duration.ofSeconds(5);

  /** Each takes up to 1.8 MB. */
  static final int MAX_MODELS = 24;

  private static final Duration REFRESH_AFTER = MAX_STALENESS.dividedBy(2);
  private static final int MAX_COUNTED = 1_000;

  private final ModelSource replicas;
  private final LongSupplier nanos;

  /** Guarded by this, as are the copies and all that they have. */
  private final Cache<String, RequestCount> wanted =
      CacheBuilder.newBuilder().concurrencyLevel(1).maximumSize(MAX_COUNTED).build();

  private final Map<String, CachedModel> copies = new HashMap<>();

  /** Where copies come from. */
  interface ModelSource {
    /** Whether a memory lives elsewhere, and can be read here. */
    boolean has(String memory);

    /** What it has now, by what it had. */
    CompletionStage<VersionedState<SpamTrainingState>> since(
        String memory, VersionedState<SpamTrainingState> earlier);
  }

  private record RequestCount(long sinceNanos, int times) {}

  private static final class CachedModel {
    VersionedState<SpamTrainingState> lessons = new VersionedState<>(0, SpamTrainingState.NONE);
    long freshUntilNanos;
    long readNanos;
    boolean isBeingRead;

    CachedModel(long nowNanos) {
      freshUntilNanos = nowNanos;
      readNanos = nowNanos - REFRESH_AFTER.toNanos();
    }
  }

  RemoteSpamModelCache(ModelSource replicas, LongSupplier nanos) {
    this.replicas = replicas;
    this.nanos = nanos;
  }

  /** Empty: its entity is to be asked. */
  synchronized Optional<SpamModel> of(String memory) {
    if (!replicas.has(memory)) {
      copies.remove(memory);
      return Optional.empty();
    }
    long now = nanos.getAsLong();
    CachedModel copy = copies.get(memory);
    if (copy == null) {
      copies.values().removeIf(old -> now - old.readNanos > ACTIVITY_WINDOW.toNanos());
      if (!isBusy(memory, now) || copies.size() >= MAX_MODELS) {
        return Optional.empty();
      }
      copy = new CachedModel(now);
      copies.put(memory, copy);
    }
    if (!copy.isBeingRead && now - copy.readNanos >= REFRESH_AFTER.toNanos()) {
      renew(memory, copy, now);
    }
    // Only its entity reads what was judged, and that may have died with its node.
    boolean isWhole = copy.lessons.state().unread().isEmpty();
    return isWhole && copy.freshUntilNanos - now > 0
        ? Optional.of(copy.lessons.state().model())
        : Optional.empty();
  }

  private boolean isBusy(String memory, long now) {
    RequestCount before = wanted.getIfPresent(memory);
    RequestCount after =
        before == null || now - before.sinceNanos() > ACTIVITY_WINDOW.toNanos()
            ? new RequestCount(now, 1)
            : new RequestCount(before.sinceNanos(), before.times() + 1);
    wanted.put(memory, after);
    return after.times() >= HOT_REQUEST_COUNT;
  }

  private void renew(String memory, CachedModel copy, long now) {
    copy.isBeingRead = true;
    copy.readNanos = now;
    replicas
        .since(memory, copy.lessons)
        .whenComplete((lessons, failure) -> read(memory, copy, lessons, failure));
  }

  private synchronized void read(
      String memory,
      CachedModel copy,
      VersionedState<SpamTrainingState> lessons,
      Throwable failure) {
    copy.isBeingRead = false;
    if (failure == null) {
      copy.lessons = lessons;
      copy.freshUntilNanos = copy.readNanos + MAX_STALENESS.toNanos();
    } else {
      log.debug("{}: cannot read the spam model from the local replica", memory, failure);
    }
  }
}
