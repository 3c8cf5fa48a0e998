package dev.staffetta.inbound.spamtraining;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.primitives.ImmutableIntArray;
import dev.staffetta.journal.EntityPartitioner;
import dev.staffetta.journal.ReplicaStateReader;
import dev.staffetta.journal.ReplicaStateReader.VersionedState;
import dev.staffetta.journal.StoreExtension;
import dev.staffetta.model.ContentId;
import dev.staffetta.spam.SpamModel;
import dev.staffetta.store.Store;
import dev.staffetta.store.api.RecentRead;
import dev.staffetta.store.keys.StoreKeys;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.pcollections.HashTreePSet;
import org.pcollections.PSet;

/**
 * Reads from this node's replica only those counts of a spam model that one message needs. For an
 * account that gets little mail, that is much cheaper than starting its entity, which builds the
 * whole model. Thread-safe.
 */
final class ColdSpamModelReader {
  /**
   * A model that is requested this often within {@link #ACTIVITY_WINDOW} should be kept in memory.
   */
  private static final int HOT_REQUEST_COUNT = 5;

  private static final Duration ACTIVITY_WINDOW = Duration.ofSeconds(30);
  private static final int MAX_TRACKED_MODELS = 10_000;

  private final ClassicActorSystemProvider system;
  private final Store store;
  private final Cache<String, AtomicInteger> requestCounts =
      CacheBuilder.newBuilder()
          .maximumSize(MAX_TRACKED_MODELS)
          .expireAfterWrite(ACTIVITY_WINDOW)
          .build();

  /** The hot models; they stay hot for as long as they are requested. */
  private final Cache<String, Boolean> hotModels =
      CacheBuilder.newBuilder()
          .maximumSize(MAX_TRACKED_MODELS)
          .expireAfterAccess(ACTIVITY_WINDOW.dividedBy(HOT_REQUEST_COUNT))
          .build();

  /**
   * A part of a model.
   *
   * @param unread labelled messages whose features are not loaded yet, which only the entity does
   */
  private record Excerpt(SpamModel model, PSet<ContentId> unread) {
    static final Excerpt EMPTY = new Excerpt(SpamModel.EMPTY, HashTreePSet.empty());
  }

  ColdSpamModelReader(ClassicActorSystemProvider system) {
    this.system = system;
    this.store = StoreExtension.of(system).store();
  }

  /** Whether a model is in frequent use on this node. */
  boolean isHot(String owner) {
    return hotModels.getIfPresent(owner) != null;
  }

  /** Whether the model has never been trained, as of a moment ago. Starts no entity. */
  CompletionStage<Boolean> isUntrained(String owner) {
    String persistenceId = SpamTrainingEntity.persistenceId(owner);
    int partition = EntityPartitioner.of(store, persistenceId);
    byte[] lastEvent = StoreKeys.highest(persistenceId);
    return store
        .readRecent(partition, replica -> List.of(replica.get(lastEvent)))
        .thenCompose(
            recent ->
                recent
                    .map(read -> CompletableFuture.completedStage(read.value()))
                    .orElseGet(() -> store.getAtLeader(partition, List.of(lastEvent))))
        .thenApply(values -> values.get(0).isEmpty());
  }

  /** Reads the model, restricted to some features; empty if its entity must be asked instead. */
  CompletionStage<Optional<SpamModel>> read(String owner, ImmutableIntArray features) {
    if (requestCounts.asMap().computeIfAbsent(owner, first -> new AtomicInteger()).incrementAndGet()
        >= HOT_REQUEST_COUNT) {
      hotModels.put(owner, true);
    }
    String persistenceId = SpamTrainingEntity.persistenceId(owner);
    ReplicaStateReader<Excerpt> states =
        new ReplicaStateReader<>(
            system,
            (root, segments) -> ofSnapshot((SpamTrainingState.Root) root, segments, features),
            (excerpt, event) -> afterEvent(excerpt, event, features));
    return store
        .readRecent(
            EntityPartitioner.of(store, persistenceId),
            replica ->
                states.read(replica, persistenceId, new VersionedState<>(0, Excerpt.EMPTY)).state())
        .thenApply(
            read ->
                read.map(RecentRead::value)
                    .filter(excerpt -> excerpt.unread().isEmpty())
                    .map(Excerpt::model));
  }

  private static Excerpt ofSnapshot(
      SpamTrainingState.Root root, List<Object> segments, ImmutableIntArray features) {
    return new Excerpt(
        SpamModel.fromBytes(SpamTrainingState.join(segments), features),
        HashTreePSet.from(
            root.judged().stream()
                .filter(message -> message.unread().isPresent())
                .map(SpamTrainingState.LabeledMessage::content)
                .toList()));
  }

  private static Excerpt afterEvent(Excerpt before, Object event, ImmutableIntArray features) {
    if (!(event instanceof SpamTrainingChange.Trained trained)) {
      return Excerpt.EMPTY;
    }
    boolean isUnread = trained.unread().isPresent() && !trained.sample().isTakenBack();
    return new Excerpt(
        before.model().trainedWith(trained.sample().restrictedTo(features)),
        isUnread
            ? before.unread().plus(trained.content())
            : before.unread().minus(trained.content()));
  }
}
