package dev.staffetta.load;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** The CPU time and voluntary context switches of some processes' threads, from Linux's /proc. */
record ThreadActivity(long atNanos, Map<Path, Counters> threads) {
  private static final Pattern NAME = Pattern.compile("Name:\\s+(.*)");
  private static final Pattern SWITCHES = Pattern.compile("\\bvoluntary_ctxt_switches:\\s+(\\d+)");
  private static final Pattern CPU_NANOS = Pattern.compile("^(\\d+)");
  private static final Pattern POOL_NUMBERS =
      Pattern.compile("(?<=@group).*|(?<=node)\\d+|[-\\d]+$");

  /**
   * @param pool the thread's name without its numbers; Linux keeps only 15 characters
   */
  record Counters(String pool, long cpuNanos, long wakeUps) {}

  record Rate(String name, double cores, double wakeUpsPerSecond) {
    Rate plus(Rate other) {
      return new Rate(name, cores + other.cores, wakeUpsPerSecond + other.wakeUpsPerSecond);
    }
  }

  static ThreadActivity of(List<Long> pids) throws IOException {
    long now = System.nanoTime();
    Map<Path, Counters> threads = new HashMap<>();
    for (long pid : pids) {
      try (DirectoryStream<Path> tasks =
          Files.newDirectoryStream(Path.of("/proc/" + pid, "task"))) {
        for (Path task : tasks) {
          try {
            threads.put(task, read(task));
          } catch (IOException gone) {
            // The thread has ended.
          }
        }
      }
    }
    return new ThreadActivity(now, threads);
  }

  /** The rates of each pool, busiest first. Threads that have ended meanwhile are left out. */
  List<Rate> since(ThreadActivity earlier) {
    double nanos = (double) (atNanos - earlier.atNanos);
    Map<String, Rate> pools = new HashMap<>();
    threads.forEach(
        (task, now) -> {
          Counters then = earlier.threads.getOrDefault(task, new Counters(now.pool, 0, 0));
          Rate rate =
              new Rate(
                  now.pool,
                  (now.cpuNanos - then.cpuNanos) / nanos,
                  (now.wakeUps - then.wakeUps) * 1e9 / nanos);
          pools.merge(now.pool, rate, Rate::plus);
        });
    return pools.values().stream()
        .sorted(Comparator.comparingDouble(Rate::cores).reversed())
        .toList();
  }

  /** The CPU time of each thread, by its id in the kernel. */
  Map<Long, Long> cpuNanosSince(ThreadActivity earlier) {
    Map<Long, Long> used = new HashMap<>();
    threads.forEach(
        (task, now) -> {
          Counters then = earlier.threads.getOrDefault(task, new Counters(now.pool, 0, 0));
          used.put(Long.valueOf(task.getFileName().toString()), now.cpuNanos - then.cpuNanos);
        });
    return used;
  }

  private static Counters read(Path task) throws IOException {
    String status = Files.readString(task.resolve("status"));
    return new Counters(
        POOL_NUMBERS.matcher(find(NAME, status)).replaceAll(""),
        Long.parseLong(find(CPU_NANOS, Files.readString(task.resolve("schedstat")))),
        Long.parseLong(find(SWITCHES, status)));
  }

  private static String find(Pattern field, String text) {
    return field.matcher(text).results().findFirst().orElseThrow().group(1);
  }
}
