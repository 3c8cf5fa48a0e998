package dev.staffetta.fuzz;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * CPU time and allocation of the calling thread and of the threads that run its streams. Unlike
 * elapsed time, neither depends much on what else the machine does.
 */
record Usage(Duration cpuTime, long allocatedBytes) {
  private static final ThreadMXBean THREADS =
      ManagementFactory.getPlatformMXBean(ThreadMXBean.class);

  /** The actor system behind {@code InMemoryConnection.materializer()}. */
  private static final String STREAM_THREADS = "dialogue-pekko.actor.";

  /** The usage of each thread since it started, by thread id. */
  static Map<Long, Usage> snapshot() {
    ThreadGroup root = Thread.currentThread().getThreadGroup();
    while (root.getParent() != null) {
      root = root.getParent();
    }
    Thread[] threads = new Thread[2 * root.activeCount()];
    int count = root.enumerate(threads);
    Map<Long, Usage> usage = new HashMap<>();
    for (int i = 0; i < count; i++) {
      if (isMeasured(threads[i].getName(), Thread.currentThread())) {
        long id = threads[i].threadId();
        usage.put(
            id,
            new Usage(
                Duration.ofNanos(THREADS.getThreadCpuTime(id)),
                THREADS.getThreadAllocatedBytes(id)));
      }
    }
    return usage;
  }

  static boolean isMeasured(String threadName, Thread caller) {
    return threadName.equals(caller.getName())
        || threadName.startsWith(STREAM_THREADS)
        || threadName.startsWith("contacts-");
  }

  /** What was used since a snapshot. */
  static Usage since(Map<Long, Usage> before) {
    Duration time = Duration.ZERO;
    long bytes = 0;
    for (Map.Entry<Long, Usage> now : snapshot().entrySet()) {
      Usage then = before.getOrDefault(now.getKey(), new Usage(Duration.ZERO, 0));
      time = time.plus(now.getValue().cpuTime.minus(then.cpuTime));
      bytes += now.getValue().allocatedBytes - then.allocatedBytes;
    }
    return new Usage(time, bytes);
  }

  boolean exceeds(Usage limit) {
    return cpuTime.compareTo(limit.cpuTime) > 0 || allocatedBytes > limit.allocatedBytes;
  }

  @Override
  public String toString() {
    return "%d ms of CPU time and %d MiB of allocation"
        .formatted(cpuTime.toMillis(), allocatedBytes >> 20);
  }
}
