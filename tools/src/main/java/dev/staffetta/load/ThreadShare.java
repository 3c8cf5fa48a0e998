package dev.staffetta.load;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The part of one JVM's CPU time that its threads of one kind have used. The JIT compiler does not
 * count, since its work ends.
 *
 * @param kind the threads' name without node, Raft group and numbers
 * @param total the share of all of them, from 0 to 1
 * @param largest the share of the busiest
 */
record ThreadShare(String kind, long threads, double total, double largest) {
  /** Threads that Java does not know. LevelDB compacts all replicas on one of them. */
  private static final String NATIVE = "native (LevelDB compaction)";

  private static final Pattern DUMPED_THREAD =
      Pattern.compile("(?m)^\"(.*)\" .* nid=(0x\\p{XDigit}+|\\d+)");
  private static final Pattern NAME_DETAILS =
      Pattern.compile("^.*@group-\\p{XDigit}+(->[^-]+)?-|^staffetta-|^node\\d+-|[-#\\d]+$");
  private static final Pattern COMPILER = Pattern.compile("CompilerThread|Sweeper thread");

  /** Pools in which any thread can take any task. */
  private static final Pattern SHARED_WORK =
      Pattern.compile(
          "(?<!pinned-)dispatcher|question|server-thread|ForkJoinPool|"
              + "GC Thread|G1 (Conc|Refine)|tls-|password");

  /**
   * Groups a JVM's threads, with the busiest single thread first.
   *
   * @param cpuNanos by the thread's id in the kernel
   * @param threadDump supplies the names; those of Ratis differ only beyond the 15 characters that
   *     Linux keeps
   */
  static List<ThreadShare> of(Map<Long, Long> cpuNanos, String threadDump) {
    Map<Long, String> kinds = kindsById(threadDump);
    Map<String, LongSummaryStatistics> byKind =
        cpuNanos.entrySet().stream()
            .filter(thread -> thread.getValue() > 0)
            .collect(
                Collectors.groupingBy(
                    thread -> kinds.getOrDefault(thread.getKey(), NATIVE),
                    HashMap::new,
                    Collectors.summarizingLong(Map.Entry::getValue)));
    byKind.keySet().removeIf(COMPILER.asPredicate());
    double all = byKind.values().stream().mapToDouble(LongSummaryStatistics::getSum).sum();
    return byKind.entrySet().stream()
        .map(kind -> of(kind.getKey(), kind.getValue(), all))
        .sorted(Comparator.comparingDouble(ThreadShare::largest).reversed())
        .toList();
  }

  /** Whether a thread's work cannot move to another, so that it limits the node. */
  boolean isSerial() {
    return !SHARED_WORK.matcher(kind).find();
  }

  /** How many cores the JVM would use when the busiest of these threads has one to itself. */
  double maxCores() {
    return 1 / largest;
  }

  private static ThreadShare of(String kind, LongSummaryStatistics nanos, double allNanos) {
    return new ThreadShare(
        kind, nanos.getCount(), nanos.getSum() / allNanos, nanos.getMax() / allNanos);
  }

  private static Map<Long, String> kindsById(String threadDump) {
    return DUMPED_THREAD
        .matcher(threadDump)
        .results()
        .collect(
            Collectors.toMap(
                thread -> Long.decode(thread.group(2)),
                thread -> NAME_DETAILS.matcher(thread.group(1)).replaceAll(""),
                (first, second) -> first));
  }
}
