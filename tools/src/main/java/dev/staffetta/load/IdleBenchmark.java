package dev.staffetta.load;

import dev.staffetta.process.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * Measures the CPU time and wake-ups of three idle nodes. A baseline runs at the same time and with
 * the same options, those of a local cluster.
 */
record IdleBenchmark(
    Path data, int partitions, String javaOptions, BiConsumer<String, String> print) {
  private static final int NODES = 3;
  private static final Duration SETTLING = Duration.ofSeconds(25);
  private static final int BUSIEST_POOLS = 8;

  private record Build(String name, LoopbackCluster cluster) {}

  void run(Optional<Path> baseline, Duration duration) throws IOException, InterruptedException {
    List<Build> builds = new ArrayList<>();
    // The baseline starts first, so that it has had the longer time to compile.
    if (baseline.isPresent()) {
      builds.add(build("baseline", baseline.get().toAbsolutePath()));
    }
    builds.add(build("Staffetta", ServerProcess.repository()));
    try {
      for (Build build : builds) {
        start(build.cluster());
      }
      for (Build build : builds) {
        build.cluster().awaitHealthy();
      }
      Thread.sleep(SETTLING.toMillis());
      List<ThreadActivity> before = sample(builds);
      Thread.sleep(duration.toMillis());
      List<ThreadActivity> after = sample(builds);
      for (int i = 0; i < builds.size(); i++) {
        report(builds.get(i).name(), after.get(i).since(before.get(i)));
      }
    } finally {
      for (Build build : builds) {
        build.cluster().close();
      }
    }
  }

  private Build build(String name, Path program) throws IOException {
    return new Build(
        name, new LoopbackCluster(Files.createDirectories(data.resolve(name)), NODES, program));
  }

  private void start(LoopbackCluster cluster) throws IOException, InterruptedException {
    cluster.start(
        List.of("staffetta.store.partitions = " + partitions, "staffetta.node.warm-up = false"),
        FreePortCluster.localClusterOptions(NODES) + " " + javaOptions);
  }

  private static List<ThreadActivity> sample(List<Build> builds) throws IOException {
    List<ThreadActivity> samples = new ArrayList<>();
    for (Build build : builds) {
      samples.add(ThreadActivity.of(build.cluster().processes().pids()));
    }
    return samples;
  }

  private void report(String name, List<ThreadActivity.Rate> pools) {
    print.accept(
        name + ", three idle nodes",
        format(pools.stream().reduce(ThreadActivity.Rate::plus).orElseThrow()));
    pools.stream()
        .limit(BUSIEST_POOLS)
        .forEach(pool -> print.accept("  " + pool.name(), format(pool)));
  }

  private static String format(ThreadActivity.Rate rate) {
    return String.format(
        Locale.ROOT,
        "%5.1f %% of a core %6.0f wake-ups/s",
        100 * rate.cores(),
        rate.wakeUpsPerSecond());
  }
}
