package dev.staffetta.nemesis.load;

import dev.staffetta.nemesis.history.ClientAnomaly;
import dev.staffetta.nemesis.history.FolderRead;
import dev.staffetta.nemesis.history.History;
import dev.staffetta.nemesis.history.NetworkPartitionPeriod;
import dev.staffetta.nemesis.history.Operation;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Records the operations and reads of all clients on one clock. Thread-safe. */
public final class HistoryRecorder {
  private final long start = System.nanoTime();
  private final Queue<Operation> operations = new ConcurrentLinkedQueue<>();
  private final Queue<FolderRead> reads = new ConcurrentLinkedQueue<>();
  private final Queue<ClientAnomaly> anomalies = new ConcurrentLinkedQueue<>();
  private final Queue<NetworkPartitionPeriod> isolations = new ConcurrentLinkedQueue<>();

  /** Nanoseconds since the start. */
  public long now() {
    return System.nanoTime() - start;
  }

  public void add(Operation operation) {
    operations.add(operation);
  }

  public void add(FolderRead read) {
    reads.add(read);
  }

  public void add(NetworkPartitionPeriod isolation) {
    isolations.add(isolation);
  }

  public void complain(String client, String node, String what) {
    anomalies.add(new ClientAnomaly(now(), client, node, what));
  }

  /** How many operations were acknowledged so far. */
  public long acknowledged() {
    return operations.stream().filter(o -> o.attempt().isDone()).count();
  }

  public History history() {
    return new History(
        List.copyOf(operations),
        List.copyOf(reads),
        List.copyOf(anomalies),
        List.copyOf(isolations));
  }

  /** Discards anomalies and non-final reads once they are checked. Operations are kept. */
  public void forgetReads() {
    reads.removeIf(read -> !read.isFinal());
    anomalies.clear();
  }
}
