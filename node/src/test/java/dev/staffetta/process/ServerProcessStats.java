package dev.staffetta.process;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The processes of a server, as Linux shows them in /proc. */
public record ServerProcessStats(List<Long> pids) {
  private static final Pattern RESIDENT = Pattern.compile("VmRSS:\\s+(\\d+) kB");
  private static final Pattern PROPORTIONAL = Pattern.compile("Pss:\\s+(\\d+) kB");

  /** Linux reports CPU time in ticks of 1/100 s (USER_HZ). */
  private static final long MILLIS_PER_TICK = 10;

  /**
   * proc(5), /proc/pid/stat: utime, stime, cutime and cstime, counted from what follows the name.
   */
  private static final int USER_TICKS = 11;

  /** A process counts as idle below this share of one core. */
  private static final double IDLE_CPU_SHARE = 0.15;

  private static final int LOOK_MILLIS = 5_000;
  private static final int MAX_LOOKS = 120;

  public ServerProcessStats {
    pids = List.copyOf(pids);
  }

  /** The resident memory of all processes, in bytes; 0 if none is known. */
  public long residentBytes() throws IOException {
    return bytes(RESIDENT);
  }

  private long bytes(Pattern figure) throws IOException {
    long kilobytes = 0;
    for (long pid : pids) {
      Matcher m = figure.matcher(Files.readString(file(pid, "status")));
      kilobytes += m.find() ? Long.parseLong(m.group(1)) : 0;
    }
    return kilobytes * 1024;
  }

  /** Total proportional set size (PSS) in bytes; 0 if no process is known. */
  public long proportionalBytes() {
    long kilobytes = 0;
    for (long pid : pids) {
      try {
        Matcher m = PROPORTIONAL.matcher(Files.readString(file(pid, "smaps_rollup")));
        kilobytes += m.find() ? Long.parseLong(m.group(1)) : 0;
      } catch (IOException gone) {
        // The process has exited.
      }
    }
    return kilobytes * 1024;
  }

  /** CPU time of all so far, in milliseconds; 0 when no process is known. */
  public long cpuMillis() {
    return cpuMillis(false);
  }

  /** The part of {@link #cpuMillis()} that the JVMs' current JIT compiler threads have used. */
  public long compilerCpuMillis() throws IOException {
    double millis = 0;
    for (long pid : pids) {
      try (DirectoryStream<Path> threads = Files.newDirectoryStream(file(pid, "task"))) {
        for (Path thread : threads) {
          try {
            if (Files.readString(thread.resolve("comm")).contains("Compiler")) {
              millis += threadMillis(thread.resolve("schedstat"));
            }
          } catch (IOException gone) {
            // The thread has exited.
          }
        }
      }
    }
    return Math.round(millis);
  }

  /** Waits up to ten minutes for the processes to become idle. */
  public void awaitRest() throws InterruptedException {
    for (int look = 0; look < MAX_LOOKS; look++) {
      long before = cpuMillis();
      Thread.sleep(LOOK_MILLIS);
      if (cpuMillis() - before < IDLE_CPU_SHARE * LOOK_MILLIS * pids.size()) {
        return;
      }
    }
  }

  /** CPU time including that of children that have exited. */
  public long cpuMillisWithEnded() {
    return cpuMillis(true);
  }

  private long cpuMillis(boolean includesEnded) {
    double millis = 0;
    for (long pid : pids) {
      try {
        String stat = Files.readString(file(pid, "stat"));
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
        // Ticks are rounded down, which would hide all the work of a young process.
        double mainThreadMillis = threadMillis(file(pid, "schedstat"));
        millis += Math.max(mainThreadMillis, userAndSystemMillis(fields, USER_TICKS));
        millis += includesEnded ? userAndSystemMillis(fields, USER_TICKS + 2) : 0;
      } catch (IOException gone) {
        // The process has exited.
      }
    }
    return Math.round(millis);
  }

  private static double threadMillis(Path schedstat) throws IOException {
    String fields = Files.readString(schedstat);
    return Long.parseLong(fields.substring(0, fields.indexOf(' '))) / 1e6;
  }

  private static double userAndSystemMillis(String[] fields, int user) {
    return (Double.parseDouble(fields[user]) + Double.parseDouble(fields[user + 1]))
        * MILLIS_PER_TICK;
  }

  private static Path file(long pid, String name) {
    return Path.of("/proc", Long.toString(pid), name);
  }
}
