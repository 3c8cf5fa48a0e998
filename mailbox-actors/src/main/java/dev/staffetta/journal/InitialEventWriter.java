package dev.staffetta.journal;

import dev.staffetta.store.Store;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.Actor;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.persistence.AtomicWrite;
import org.apache.pekko.persistence.PersistentRepr;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Writes the first events of new entities from any node without starting them, for bulk creation.
 * An entity that has events, or gets some concurrently, is left unchanged, because the store
 * rejects a second first event.
 */
public final class InitialEventWriter {
  private final Store store;
  private final EventCodec format;
  private final String writer = UUID.randomUUID().toString();

  /** Writes for a system that has its store. */
  public InitialEventWriter(ClassicActorSystemProvider system) {
    StoreExtension extension = StoreExtension.of(system);
    this.store = extension.store();
    this.format =
        new EventCodec(
            new PayloadCodec(system.classicSystem()), extension.settings().contents().grace());
  }

  /**
   * Writes an entity's first events, all or none.
   *
   * @return whether they are written; if not, the entity has some, or it could not be found out,
   *     and they may be there yet: the entity itself can tell
   */
  public CompletionStage<Boolean> write(String persistenceId, List<?> events) {
    Instant now = Instant.now();
    List<PersistentRepr> numbered = new ArrayList<>();
    for (Object event : events) {
      numbered.add(
          PersistentRepr.apply(
                  event, numbered.size() + 1L, persistenceId, "", false, Actor.noSender(), writer)
              .withTimestamp(now.toEpochMilli()));
    }
    AtomicWrite write = AtomicWrite.apply(CollectionConverters.asScala(numbered).toList());
    return store
        .writeAtLeader(EntityPartitioner.of(store, persistenceId), format.batch(write, now))
        .handle((done, failure) -> failure == null);
  }
}
