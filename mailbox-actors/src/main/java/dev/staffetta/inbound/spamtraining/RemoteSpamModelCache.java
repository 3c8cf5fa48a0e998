package dev.staffetta.inbound.spamtraining;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import dev.staffetta.journal.ReplicaStateReader.VersionedState;
import dev.staffetta.memory.MemoryBudget;
import dev.staffetta.memory.MemoryUse;
import dev.staffetta.memory.Shrinkable;
import dev.staffetta.spam.SpamModel;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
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
final class RemoteSpamModelCache implements Shrinkable {
  private static final Logger log = LoggerFactory.getLogger(RemoteSpamModelCache.class);

  /** A model is cached once it is requested this often within {@link #ACTIVITY_WINDOW}. */
  static final int HOT_REQUEST_COUNT = 20;

  /** The window for counting requests. A copy that was not refreshed for this long is evicted. */
  static final Duration ACTIVITY_WINDOW = Duration.ofSeconds(30);

  /** The maximum age of a copy that is used to classify mail. */
  static final Duration MAX_STALENESS = Duration.ofSeconds(5);

  /** The maximum number of cached models; each takes up to 1.8 MB. */
  static final int MAX_MODELS = 24;

  private static final Duration REFRESH_AFTER = MAX_STALENESS.dividedBy(2);
  private static final int MAX_TRACKED_MODELS = 1_000;

  private final MemoryBudget budget;
  private final ModelSource modelSource;
  private final LongSupplier nanoTime;

  /**
   * Recent request counts by model. Guarded by this object's lock, as are the cached models and
   * their fields.
   */
  private final Cache<String, RequestCount> requestCounts =
      CacheBuilder.newBuilder().concurrencyLevel(1).maximumSize(MAX_TRACKED_MODELS).build();

  private final Map<String, CachedModel> cachedModels = new LinkedHashMap<>(16, 0.75f, true);
  private volatile long sizeInBytes;

  /** The source from which models are copied. */
  interface ModelSource {
    /** Whether a model's entity lives on another node, and the model can be read here. */
    boolean has(String modelId);

    /** Reads a model's current state, starting from an earlier one. */
    CompletionStage<VersionedState<SpamTrainingState>> since(
        String modelId, VersionedState<SpamTrainingState> earlier);
  }

  private record RequestCount(long sinceNanos, int count) {}

  private static final class CachedModel {
    VersionedState<SpamTrainingState> trainingState =
        new VersionedState<>(0, SpamTrainingState.NONE);
    long freshUntilNanos;
    long lastRefreshNanos;
    boolean isRefreshing;

    CachedModel(long nowNanos) {
      freshUntilNanos = nowNanos;
      lastRefreshNanos = nowNanos - REFRESH_AFTER.toNanos();
    }
  }

  RemoteSpamModelCache(MemoryBudget budget, ModelSource modelSource, LongSupplier nanoTime) {
    this.budget = budget;
    this.modelSource = modelSource;
    this.nanoTime = nanoTime;
    budget.register(this);
  }

  /** The cached model; empty if its entity must be asked instead. */
  Optional<SpamModel> of(String modelId) {
    Optional<SpamModel> model = lookUp(modelId);
    // Not after the refresh itself, which may complete under this object's lock.
    budget.shrinkCaches();
    return model;
  }

  @Override
  public MemoryUse use() {
    return MemoryUse.FILTERS;
  }

  @Override
  public long sizeInBytes() {
    return sizeInBytes;
  }

  @Override
  public synchronized void shrink(long bytes) {
    long target = sizeInBytes - bytes;
    Iterator<String> oldest = cachedModels.keySet().iterator();
    while (sizeInBytes > target && oldest.hasNext()) {
      // Otherwise the next request would load it again.
      requestCounts.invalidate(oldest.next());
      oldest.remove();
      updateSize();
    }
  }

  private synchronized Optional<SpamModel> lookUp(String modelId) {
    if (!modelSource.has(modelId)) {
      if (cachedModels.remove(modelId) != null) {
        updateSize();
      }
      return Optional.empty();
    }
    long now = nanoTime.getAsLong();
    CachedModel copy = cachedModels.get(modelId);
    if (copy == null) {
      if (cachedModels
          .values()
          .removeIf(old -> now - old.lastRefreshNanos > ACTIVITY_WINDOW.toNanos())) {
        updateSize();
      }
      if (!isHot(modelId, now) || cachedModels.size() >= MAX_MODELS) {
        return Optional.empty();
      }
      copy = new CachedModel(now);
      cachedModels.put(modelId, copy);
    }
    if (!copy.isRefreshing && now - copy.lastRefreshNanos >= REFRESH_AFTER.toNanos()) {
      refresh(modelId, copy, now);
    }
    // Only the entity loads the features of labelled messages, and it may have died with its node.
    boolean isComplete = copy.trainingState.state().unread().isEmpty();
    return isComplete && copy.freshUntilNanos - now > 0
        ? Optional.of(copy.trainingState.state().model())
        : Optional.empty();
  }

  private boolean isHot(String modelId, long now) {
    RequestCount before = requestCounts.getIfPresent(modelId);
    RequestCount after =
        before == null || now - before.sinceNanos() > ACTIVITY_WINDOW.toNanos()
            ? new RequestCount(now, 1)
            : new RequestCount(before.sinceNanos(), before.count() + 1);
    requestCounts.put(modelId, after);
    return after.count() >= HOT_REQUEST_COUNT;
  }

  private void refresh(String modelId, CachedModel copy, long now) {
    copy.isRefreshing = true;
    copy.lastRefreshNanos = now;
    modelSource
        .since(modelId, copy.trainingState)
        .whenComplete(
            (trainingState, failure) -> onRefreshed(modelId, copy, trainingState, failure));
  }

  private synchronized void onRefreshed(
      String modelId,
      CachedModel copy,
      VersionedState<SpamTrainingState> trainingState,
      Throwable failure) {
    copy.isRefreshing = false;
    if (failure == null) {
      copy.trainingState = trainingState;
      updateSize();
      copy.freshUntilNanos = copy.lastRefreshNanos + MAX_STALENESS.toNanos();
    } else {
      log.debug("{}: cannot read the spam model from the local replica", modelId, failure);
    }
  }

  private void updateSize() {
    sizeInBytes =
        cachedModels.values().stream()
            .mapToLong(copy -> copy.trainingState.state().sizeInBytes())
            .sum();
  }
}
