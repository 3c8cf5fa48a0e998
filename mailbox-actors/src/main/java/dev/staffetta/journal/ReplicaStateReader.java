package dev.staffetta.journal;

import dev.staffetta.journal.proto.StoredSnapshot;
import dev.staffetta.store.Store;
import dev.staffetta.store.keys.KeyValueScan;
import dev.staffetta.store.keys.ReplicaReader;
import dev.staffetta.store.keys.StoreKeys;
import java.util.List;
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
public final class ReplicaStateReader<S> {
  private final Store store;
  private final PayloadCodec payloads;
  private final EventCodec format;
  private final BiFunction<Object, List<Object>, S> ofSnapshot;
  private final BiFunction<S, Object, S> afterEvent;

  /** A state after the event with this number; 0: before the first. */
  public record VersionedState<S>(long sequenceNumber, S state) {}

  /** Reads for a system that has its store. */
  public ReplicaStateReader(
      ClassicActorSystemProvider system, Class<S> type, BiFunction<S, Object, S> afterEvent) {
    this(
        system,
        (root, segments) ->
            type.cast(
                root instanceof SegmentedSnapshot.Root segmented
                    ? segmented.withSegments(segments)
                    : root),
        afterEvent);
  }

  /**
   * Reads only a part of a state.
   *
   * @param ofSnapshot gets that part from a snapshot's root and segments
   */
  public ReplicaStateReader(
      ClassicActorSystemProvider system,
      BiFunction<Object, List<Object>, S> ofSnapshot,
      BiFunction<S, Object, S> afterEvent) {
    StoreExtension extension = StoreExtension.of(system);
    this.store = extension.store();
    this.payloads = new PayloadCodec(system.classicSystem());
    this.format = new EventCodec(payloads, extension.settings().contents().grace());
    this.ofSnapshot = ofSnapshot;
    this.afterEvent = afterEvent;
  }

  /** Whether this node has a replica of the entity's partition, and another leads it. */
  public boolean follows(String persistenceId) {
    int partition = EntityPartitioner.of(store, persistenceId);
    return store.hasReplica(partition) && !store.leads(partition);
  }

  /**
   * The state with all that was acknowledged before the call. Costs what has changed since an
   * earlier one. May fail while a snapshot takes the place of what is being read.
   */
  public CompletionStage<VersionedState<S>> since(String persistenceId, VersionedState<S> earlier) {
    int partition = EntityPartitioner.of(store, persistenceId);
    return store
        .barrier(partition)
        .thenCompose(
            passed -> store.read(partition, reader -> read(reader, persistenceId, earlier)));
  }

  /** As {@link #since}, but only as current as the replica is. Blocks. */
  public VersionedState<S> read(
      ReplicaReader reader, String persistenceId, VersionedState<S> earlier) {
    long highest = StoreJournal.highestSequenceNumber(reader, persistenceId);
    VersionedState<S> state =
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
  private VersionedState<S> snapshotOr(
      ReplicaReader reader, String persistenceId, VersionedState<S> state) {
    Map.Entry<Long, StoredSnapshot> newest =
        SnapshotRecords.read(reader, persistenceId).roots().lastEntry();
    if (newest == null || newest.getKey() <= state.sequenceNumber()) {
      return state;
    }
    List<Object> segments =
        SegmentedSnapshotReader.segments(
            payloads, reader, persistenceId, newest.getValue(), (segment, address) -> {});
    return new VersionedState<>(
        newest.getKey(), ofSnapshot.apply(payloads.read(newest.getValue().getRoot()), segments));
  }

  /** As far as no event is missing. */
  private VersionedState<S> replay(
      ReplicaReader reader, String persistenceId, VersionedState<S> from, long highest) {
    if (from.sequenceNumber() >= highest) {
      return from;
    }
    long number = from.sequenceNumber();
    S state = from.state();
    try (KeyValueScan events = reader.scan(StoreKeys.events(persistenceId, number + 1, highest))) {
      while (events.hasNext()) {
        KeyValueScan.Pair event = events.next();
        if (StoreKeys.sequenceNumber(event.key()) != number + 1) {
          break;
        }
        state = afterEvent.apply(state, format.event(persistenceId, event).payload());
        number++;
      }
    }
    return new VersionedState<>(number, state);
  }
}
