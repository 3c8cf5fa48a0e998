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
  private final EventCodec eventCodec;
  private final String writerUuid = UUID.randomUUID().toString();

  /** Creates a writer. The store must be installed in the actor system. */
  public InitialEventWriter(ClassicActorSystemProvider system) {
    StoreExtension extension = StoreExtension.of(system);
    this.store = extension.store();
    this.eventCodec =
        new EventCodec(
            new PayloadCodec(system.classicSystem()), extension.settings().contents().grace());
  }

  /**
   * Atomically writes an entity's first events.
   *
   * @return whether they were written; false if the entity has events already or the outcome is
   *     unknown, in which case the entity itself must be asked
   */
  public CompletionStage<Boolean> write(String persistenceId, List<?> events) {
    Instant now = Instant.now();
    List<PersistentRepr> numbered = new ArrayList<>();
    for (Object event : events) {
      numbered.add(
          PersistentRepr.apply(
                  event,
                  numbered.size() + 1L,
                  persistenceId,
                  "",
                  false,
                  Actor.noSender(),
                  writerUuid)
              .withTimestamp(now.toEpochMilli()));
    }
    AtomicWrite write = AtomicWrite.apply(CollectionConverters.asScala(numbered).toList());
    return store
        .writeAtLeader(EntityPartitioner.of(store, persistenceId), eventCodec.batch(write, now))
        .handle((done, failure) -> failure == null);
  }
}
