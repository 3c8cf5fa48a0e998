package dev.staffetta.core.memory;

import com.google.common.base.Stopwatch;
import com.google.common.collect.Comparators;
import com.google.common.util.concurrent.Uninterruptibles;
import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.time.Duration;

/**
 * Makes G1 return the heap that the current load does not need (decision 0084). G1 shrinks the heap
 * only in a concurrent cycle, which it never starts while the heap has room.
 */
public final class HeapTrimmer {
  /** A cycle's time grows with the live heap, so cycles take at most 2 % of the time. */
  private static final int INTERVAL_FACTOR = 50;

  /** The free heap that is kept lasts this long at the recent rate of allocation. */
  private static final Duration RESERVE = Duration.ofSeconds(8);

  /**
   * In a fuller heap G1 would start a cycle of its own, at the threshold that the launcher sets.
   */
  private static final int MIN_FREE_PERCENT = 30;

  /** Up to this, the heap also grows to provide the reserve. */
  private static final int MAX_GROWTH_FREE_PERCENT = 60;

  private static final String MIN_FREE = "MinHeapFreeRatio";
  private static final String MAX_FREE = "MaxHeapFreeRatio";

  private final HotSpotDiagnosticMXBean options =
      ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
  private final ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);

  private HeapTrimmer() {}

  /** Does nothing unless G1 is used with ExplicitGCInvokesConcurrent. */
  public static void start(Duration minInterval) {
    HeapTrimmer trimmer = new HeapTrimmer();
    if (trimmer.option("UseG1GC").equals("true")
        && trimmer.option("ExplicitGCInvokesConcurrent").equals("true")) {
      Thread.ofPlatform().daemon().name("heap-trimmer").start(() -> trimmer.run(minInterval));
    }
  }

  private void run(Duration minInterval) {
    Duration interval = minInterval;
    while (true) {
      long bytesBefore = threads.getTotalThreadAllocatedBytes();
      Uninterruptibles.sleepUninterruptibly(interval);
      double bytes = (double) (threads.getTotalThreadAllocatedBytes() - bytesBefore);
      Stopwatch cycle = Stopwatch.createStarted();
      collect(bytes * RESERVE.toMillis() / interval.toMillis());
      interval = Comparators.max(minInterval, cycle.elapsed().multipliedBy(INTERVAL_FACTOR));
    }
  }

  /** The configured ratios apply again afterwards, to the cycles that G1 starts itself. */
  private void collect(double freeBytes) {
    int min = Integer.parseInt(option(MIN_FREE));
    int max = Integer.parseInt(option(MAX_FREE));
    int free =
        Math.clamp(
            (long) (100 * freeBytes / (freeBytes + survivingBytes())), MIN_FREE_PERCENT, 100);
    setFreeRatios(Math.min(MAX_GROWTH_FREE_PERCENT, free), free);
    System.gc();
    setFreeRatios(min, max);
  }

  private static long survivingBytes() {
    return ManagementFactory.getMemoryPoolMXBeans().stream()
        .filter(pool -> pool.getType() == MemoryType.HEAP && !pool.getName().contains("Eden"))
        .mapToLong(pool -> pool.getUsage().getUsed())
        .sum();
  }

  private void setFreeRatios(int min, int max) {
    // Java refuses a minimum above the maximum at any moment.
    options.setVMOption(MIN_FREE, "0");
    options.setVMOption(MAX_FREE, Integer.toString(max));
    options.setVMOption(MIN_FREE, Integer.toString(min));
  }

  private String option(String name) {
    return options.getVMOption(name).getValue();
  }
}
