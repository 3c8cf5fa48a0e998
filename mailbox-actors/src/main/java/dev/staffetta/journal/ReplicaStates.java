package dev.staffetta.journal;

import dev.staffetta.journal.proto.StoredSnapshot;
import dev.staffetta.store.Store;
import dev.staffetta.store.keys.Keys;
import dev.staffetta.store.keys.Reader;
import dev.staffetta.store.keys.Scan;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import org.apache.pekko.actor.ClassicActorSystemProvider;

/**
 * Reads the states of entities that run on other nodes from this node's replicas, without
 * contacting their actors.
 *
 * @param <S> the state, which is what their snapshots are
 */
public final class ReplicaStates<S> {
  private final Store store;
  private final Payloads payloads;
  private final EventFormat format;
  private final Class<S> type;
  private final BiFunction<S, Object, S> afterEvent;

  /** A state after the event with this number; 0: before the first. */
  public record Numbered<S>(long sequenceNumber, S state) {}

  /** Reads for a system that has its store. */
  public ReplicaStates(
      ClassicActorSystemProvider system, Class<S> type, BiFunction<S, Object, S> afterEvent) {
    StoreExtension extension = StoreExtension.of(system);
    this.store = extension.store();
    this.payloads = new Payloads(system.classicSystem());
    this.format = new EventFormat(payloads, extension.settings().contents().grace());
    this.type = type;
    this.afterEvent = afterEvent;
  }

  /** Whether this node has a replica of the entity's partition, and another leads it. */
  public boolean follows(String persistenceId) {
    int partition = EntityPartition.of(store, persistenceId);
    return store.hasReplica(partition) && !store.leads(partition);
  }

  /**
   * The state with all that was acknowledged before the call. Costs what has changed since an
   * earlier one. May fail while a snapshot takes the place of what is being read.
   */
  public CompletionStage<Numbered<S>> since(String persistenceId, Numbered<S> earlier) {
    int partition = EntityPartition.of(store, persistenceId);
    return store
        .barrier(partition)
        .thenCompose(
            passed -> store.read(partition, reader -> read(reader, persistenceId, earlier)));
  }

  private Numbered<S> read(Reader reader, String persistenceId, Numbered<S> earlier) {
    long highest = StoreJournal.highest(reader, persistenceId);
    Numbered<S> state =
        earlier.sequenceNumber() == 0 ? earlier : replay(reader, persistenceId, earlier, highest);
    if (state.sequenceNumber() < highest) {
      state = replay(reader, persistenceId, snapshotOr(reader, persistenceId, state), highest);
    }
    if (state.sequenceNumber() < highest) {
      throw new IllegalStateException(
          "event " + (state.sequenceNumber() + 1) + " of " + persistenceId + " is not there");
    }
    return state;
  }

  /** The newest snapshot, unless this state is newer. */
  private Numbered<S> snapshotOr(Reader reader, String persistenceId, Numbered<S> state) {
    Map.Entry<Long, StoredSnapshot> newest =
        SnapshotRecords.read(reader, persistenceId).roots().lastEntry();
    if (newest == null || newest.getKey() <= state.sequenceNumber()) {
      return state;
    }
    Object snapshot =
        SnapshotRead.assemble(
            payloads, reader, persistenceId, newest.getValue(), (segment, address) -> {});
    return new Numbered<>(newest.getKey(), type.cast(snapshot));
  }

  /** As far as no event is missing. */
  private Numbered<S> replay(Reader reader, String persistenceId, Numbered<S> from, long highest) {
    if (from.sequenceNumber() >= highest) {
      return from;
    }
    long number = from.sequenceNumber();
    S state = from.state();
    try (Scan events = reader.scan(Keys.events(persistenceId, number + 1, highest))) {
      while (events.hasNext()) {
        Scan.Pair event = events.next();
        if (Keys.sequenceNumber(event.key()) != number + 1) {
          break;
        }
        state = afterEvent.apply(state, format.event(persistenceId, event).payload());
        number++;
      }
    }
    return new Numbered<>(number, state);
  }
}
