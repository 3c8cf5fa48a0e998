package dev.staffetta.store.replica;

import dev.staffetta.store.jobs.Job;
import dev.staffetta.store.keys.PartitionLayout;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** The partitions that this node knows of. Their number only grows. Thread-safe. */
public final class PartitionTable {
  private final List<Partition> partitions = new CopyOnWriteArrayList<>();
  private final List<IntConsumer> splitListeners = new CopyOnWriteArrayList<>();
  private final IntFunction<Partition> factory;

  /** Prepares each newly added partition for use. Guarded by this. */
  private Consumer<Partition> initializer = partition -> {};

  private volatile PartitionLayout layout;

  /** The jobs wait until the store has opened and knows which are paused. */
  private volatile Predicate<Job> isPaused = job -> true;

  PartitionTable(PartitionLayout layout, IntFunction<Partition> factory) {
    this.layout = layout;
    this.factory = factory;
    partitions.addAll(IntStream.range(0, layout.count()).mapToObj(factory).toList());
  }

  /** Prepares the present partitions for use, and each later one before it is listed. */
  synchronized void connect(Consumer<Partition> connect) {
    initializer = connect;
    partitions.forEach(connect);
  }

  /**
   * A live view of the partitions, indexed by number; never shorter than the count of {@link
   * #layout}.
   */
  public List<Partition> all() {
    return Collections.unmodifiableList(partitions);
  }

  public PartitionLayout layout() {
    return layout;
  }

  /**
   * Registers a listener for the number of each partition that is found to have split. It must not
   * block.
   */
  public void onSplit(IntConsumer listener) {
    splitListeners.add(listener);
  }

  /** Sets what tells whether a job that works on the replicas is paused. */
  public void pauseJobsWith(Predicate<Job> test) {
    isPaused = test;
  }

  boolean isPaused(Job job) {
    return isPaused.test(job);
  }

  /** Records that there are at least {@code count} partitions. Does not block. */
  public void growTo(int count) {
    if (count <= layout.count()) {
      return;
    }
    int before;
    synchronized (this) {
      before = partitions.size();
      for (int number = before; number < count; number++) {
        Partition added = factory.apply(number);
        initializer.accept(added);
        partitions.add(added);
      }
      layout = layout.withCount(partitions.size());
    }
    for (int child = before; child < count; child++) {
      int parent = layout.parentOf(child);
      splitListeners.forEach(listener -> listener.accept(parent));
    }
  }
}
