package dev.staffetta.store.disk;

import com.google.common.collect.Comparators;
import com.google.common.util.concurrent.Uninterruptibles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CountDownLatch;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures how long the disk takes for an fsync, by rewriting one small file every second. Unlike
 * the Raft log's own writes, that also works on an idle node, and so shows when a disk has
 * recovered. Thread-safe; only its own thread waits for the disk.
 */
public final class DiskLatencyProbe implements AutoCloseable {
  /** An fsync that has been outstanding for this long is reported as latency immediately. */
  public static final Duration STALL = Duration.ofSeconds(2);

  private static final Logger log = LoggerFactory.getLogger(DiskLatencyProbe.class);
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  /** A disk counts as slow once most samples of this period are, so that a burst does not. */
  private static final Duration WINDOW = Duration.ofSeconds(9);

  /**
   * The minimum number of samples kept. Otherwise, after a process pause, the window would hold
   * only the sample that the pause prolonged.
   */
  private static final int MIN_SAMPLES = 3;

  /** One write with its fsync. */
  interface SyncedWrite {
    void run() throws IOException;
  }

  private record Sample(long endedNanos, Duration latency) {}

  private final SyncedWrite syncedWrite;
  private final LongSupplier nanoTime;
  private final CountDownLatch closeSignal = new CountDownLatch(1);

  /** Guarded by this. */
  private final Deque<Sample> samples = new ArrayDeque<>();

  /**
   * When the first write since the last success began; present while a write is in progress or the
   * last one failed.
   */
  private volatile OptionalLong pendingSinceNanos = OptionalLong.empty();

  DiskLatencyProbe(SyncedWrite syncedWrite, LongSupplier nanoTime) {
    this.syncedWrite = syncedWrite;
    this.nanoTime = nanoTime;
    samples.add(new Sample(nanoTime.getAsLong(), Duration.ZERO));
  }

  /** Starts probing the disk of a directory, until the probe is closed. */
  public static DiskLatencyProbe start(Path directory) {
    Path file = directory.resolve("disk-probe");
    DiskLatencyProbe probe = new DiskLatencyProbe(() -> rewrite(file), System::nanoTime);
    Thread thread = new Thread(probe::run, "store-disk-probe");
    thread.setDaemon(true);
    thread.start();
    return probe;
  }

  /** The median fsync of the last seconds, or the age of one that has stalled or keeps failing. */
  public synchronized Duration latency() {
    return orStall(median());
  }

  /**
   * As {@link #latency}, but the latest fsync if that was faster. When all disks become slow or
   * recover together, their medians follow up to two seconds apart. Comparing one node's low
   * estimate with the others' high estimates then does not single out a node.
   */
  public synchronized Duration lowEstimate() {
    return orStall(Comparators.min(median(), samples.getLast().latency()));
  }

  /** As {@link #latency}, but the latest or running fsync if that is slower. */
  public synchronized Duration highEstimate() {
    return Collections.max(List.of(median(), samples.getLast().latency(), pending()));
  }

  private Duration median() {
    return samples.stream().map(Sample::latency).sorted().toList().get((samples.size() - 1) / 2);
  }

  private Duration pending() {
    long now = nanoTime.getAsLong();
    return Duration.ofNanos(now - pendingSinceNanos.orElse(now));
  }

  private Duration orStall(Duration measured) {
    Duration pending = pending();
    return pending.compareTo(STALL) >= 0 ? Comparators.max(pending, measured) : measured;
  }

  /** Stops the probe without waiting for a hung write. */
  @Override
  public void close() {
    closeSignal.countDown();
  }

  /** Times one synced write. Blocks. */
  void measure() {
    long startNanos = nanoTime.getAsLong();
    boolean wasFailing = pendingSinceNanos.isPresent();
    if (!wasFailing) {
      pendingSinceNanos = OptionalLong.of(startNanos);
    }
    try {
      syncedWrite.run();
      record(startNanos, nanoTime.getAsLong());
    } catch (IOException e) {
      if (!wasFailing && closeSignal.getCount() > 0) {
        log.warn("A test write to the disk failed: {}", e.toString());
      }
    }
  }

  private synchronized void record(long startNanos, long endNanos) {
    pendingSinceNanos = OptionalLong.empty();
    samples.add(new Sample(endNanos, Duration.ofNanos(endNanos - startNanos)));
    while (samples.size() > MIN_SAMPLES
        && endNanos - samples.getFirst().endedNanos() > WINDOW.toNanos()) {
      samples.removeFirst();
    }
  }

  private void run() {
    while (!Uninterruptibles.awaitUninterruptibly(closeSignal, INTERVAL)) {
      measure();
    }
  }

  private static void rewrite(Path file) throws IOException {
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      channel.write(ByteBuffer.allocate(Long.BYTES).putLong(0, System.nanoTime()), 0);
      // With metadata: the Raft log grows, so its fsyncs wait for the file system's journal too.
      channel.force(true);
    }
  }
}
