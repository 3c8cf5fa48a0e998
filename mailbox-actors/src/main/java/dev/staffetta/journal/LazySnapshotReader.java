package dev.staffetta.journal;

import com.google.common.collect.AbstractIterator;
import dev.staffetta.journal.proto.SegmentAddress;
import dev.staffetta.journal.proto.StoredSnapshot;
import dev.staffetta.store.Store;
import dev.staffetta.store.keys.KeyValueScan;
import dev.staffetta.store.keys.ReplicaReader;
import dev.staffetta.store.keys.StoreKeys;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;

/** Recovers an entity from a {@link LazySnapshotRoot} and the events after it. Blocks. */
final class LazySnapshotReader {
  /** A state, and the number of the last event that it includes. */
  record Recovered(long sequenceNumber, Object state) {}

  private final Store store;
  private final PayloadCodec payloads;
  private final String persistenceId;

  LazySnapshotReader(Store store, PayloadCodec payloads, String persistenceId) {
    this.store = store;
    this.payloads = payloads;
    this.persistenceId = persistenceId;
  }

  /**
   * @param sequenceNumber of the snapshot
   * @param located is told each segment or placeholder, and where it lies
   */
  Recovered recover(
      ReplicaReader reader,
      long sequenceNumber,
      StoredSnapshot stored,
      LazySnapshotRoot root,
      BiConsumer<Object, SegmentAddress> located) {
    Optional<List<Object>> placeholders = root.placeholders(new Segments(stored.getSegmentsList()));
    List<Object> segments;
    if (placeholders.isPresent()) {
      segments = placeholders.get();
      for (int i = 0; i < segments.size(); i++) {
        located.accept(segments.get(i), stored.getSegments(i));
      }
    } else {
      segments = SegmentedSnapshotReader.segments(payloads, reader, persistenceId, stored, located);
    }
    try (KeyValueScan scan =
        reader.scan(StoreKeys.events(persistenceId, sequenceNumber + 1, Long.MAX_VALUE))) {
      Events events = new Events(scan, sequenceNumber);
      Object state = root.recover(segments, events);
      return new Recovered(events.last, state);
    }
  }

  /** Ends at a gap in the numbers, which is left to the journal's replay. */
  private final class Events extends AbstractIterator<Object> {
    private final KeyValueScan scan;
    private long last;

    Events(KeyValueScan scan, long last) {
      this.scan = scan;
      this.last = last;
    }

    @Override
    protected Object computeNext() {
      if (!scan.hasNext()) {
        return endOfData();
      }
      KeyValueScan.Pair pair = scan.next();
      if (StoreKeys.sequenceNumber(pair.key()) != last + 1) {
        return endOfData();
      }
      last++;
      return payloads.read(EventCodec.parse(persistenceId, pair).getPayload());
    }
  }

  /** Asks for the partition at each read, because a split may have changed it. */
  private final class Segments implements StoredSegments {
    private final List<SegmentAddress> addresses;

    Segments(List<SegmentAddress> addresses) {
      this.addresses = addresses;
    }

    @Override
    public int count() {
      return addresses.size();
    }

    @Override
    public Object read(int number) {
      ReplicaReader replica = store.reader(EntityPartitioner.of(store, persistenceId));
      return payloads.read(
          SegmentedSnapshotReader.segment(replica, persistenceId, addresses.get(number)));
    }

    @Override
    public CompletionStage<Void> run(Runnable reads) {
      return store.read(
          EntityPartitioner.of(store, persistenceId),
          replica -> {
            reads.run();
            return null;
          });
    }
  }
}
