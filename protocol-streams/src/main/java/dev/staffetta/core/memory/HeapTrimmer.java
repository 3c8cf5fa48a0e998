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
  private static final int PAUSE_FACTOR = 50;

  /** The free heap that is kept lasts this long at the recent rate of allocation. */
  private static final Duration RESERVE = Duration.ofSeconds(8);

  private static final int MIN_FREE_PERCENT = 10;
  private static final String MIN_FREE = "MinHeapFreeRatio";
  private static final String MAX_FREE = "MaxHeapFreeRatio";

  private final HotSpotDiagnosticMXBean options =
      ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
  private final ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);

  private HeapTrimmer() {}

  /** Does nothing unless the collector is G1, and runs a requested collection concurrently. */
  public static void start(Duration minPause) {
    HeapTrimmer trimmer = new HeapTrimmer();
    if (trimmer.option("UseG1GC").equals("true")
        && trimmer.option("ExplicitGCInvokesConcurrent").equals("true")) {
      Thread.ofPlatform().daemon().name("heap-trimmer").start(() -> trimmer.run(minPause));
    }
  }

  private void run(Duration minPause) {
    Duration pause = minPause;
    while (true) {
      long bytesBefore = threads.getTotalThreadAllocatedBytes();
      Uninterruptibles.sleepUninterruptibly(pause);
      double bytes = (double) (threads.getTotalThreadAllocatedBytes() - bytesBefore);
      Stopwatch cycle = Stopwatch.createStarted();
      collect(bytes * RESERVE.toMillis() / pause.toMillis());
      pause = Comparators.max(minPause, cycle.elapsed().multipliedBy(PAUSE_FACTOR));
    }
  }

  /** The configured ratios apply again afterwards, so that the heap can grow with the load. */
  private void collect(double freeBytes) {
    int min = Integer.parseInt(option(MIN_FREE));
    int max = Integer.parseInt(option(MAX_FREE));
    int free =
        Math.clamp(
            (long) (100 * freeBytes / (freeBytes + survivingBytes())), MIN_FREE_PERCENT, 100);
    setFreeRatios(Math.min(min, free), free);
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
