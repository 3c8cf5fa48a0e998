package dev.staffetta.nemesis;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What a JVM on this Linux machine holds at one moment.
 *
 * @param heapBytes after a full collection
 * @param histogram of the classes on that heap
 * @param threads their names, sorted
 * @param descriptors what each refers to, sorted
 */
record ProcessSnapshot(
    long pid,
    Duration cpuTime,
    long heapBytes,
    String histogram,
    List<String> threads,
    List<String> descriptors) {
  private static final Pattern TOTAL = Pattern.compile("(?m)^Total +\\d+ +(\\d+)");

  private static final Pattern ACTOR_SYSTEMS =
      Pattern.compile("(?m)^ *\\d+: +(\\d+) +\\d+ +org.apache.pekko.actor.ActorSystemImpl$");

  private interface EntryReader {
    String read(Path entry) throws IOException;
  }

  static ProcessSnapshot take(long pid) throws IOException {
    String histogram = histogram(pid);
    Matcher total = TOTAL.matcher(histogram);
    if (!total.find()) {
      throw new IOException("jcmd gave no class histogram of process " + pid + ": " + histogram);
    }
    Path process = Path.of("/proc", Long.toString(pid));
    return new ProcessSnapshot(
        pid,
        cpuTime(pid),
        Long.parseLong(total.group(1)),
        histogram,
        list(process.resolve("task"), task -> Files.readString(task.resolve("comm")).strip()),
        list(process.resolve("fd"), link -> Files.readSymbolicLink(link).toString()));
  }

  /** How many actor systems are on the heap, terminated ones included. */
  int actorSystems() {
    Matcher line = ACTOR_SYSTEMS.matcher(histogram);
    return line.find() ? Integer.parseInt(line.group(1)) : 0;
  }

  /** Writes the histogram and both lists to files whose names begin with the prefix. */
  void save(Path directory, String prefix) throws IOException {
    Files.writeString(directory.resolve(prefix + ".histogram.txt"), histogram);
    Files.write(directory.resolve(prefix + ".threads.txt"), threads);
    Files.write(directory.resolve(prefix + ".descriptors.txt"), descriptors);
  }

  static Duration cpuTime(long pid) throws IOException {
    return ProcessHandle.of(pid)
        .flatMap(process -> process.info().totalCpuDuration())
        .orElseThrow(() -> new IOException("process " + pid + " has ended"));
  }

  private static String histogram(long pid) throws IOException {
    Path jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd");
    Process process =
        new ProcessBuilder(jcmd.toString(), Long.toString(pid), "GC.class_histogram")
            .redirectErrorStream(true)
            .start();
    return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }

  private static List<String> list(Path directory, EntryReader reader) throws IOException {
    List<String> lines = new ArrayList<>();
    try (Stream<Path> entries = Files.list(directory)) {
      for (Path entry : entries.toList()) {
        try {
          lines.add(reader.read(entry));
        } catch (NoSuchFileException endedMeanwhile) {
          // The descriptor was closed meanwhile.
        }
      }
    }
    Collections.sort(lines);
    return List.copyOf(lines);
  }
}
