package dev.staffetta.admin.diagnostics;

import dev.staffetta.admin.cluster.ClusterStatus;
import dev.staffetta.admin.endpoint.AdminJson;
import dev.staffetta.cluster.NodeCalls;
import dev.staffetta.config.EffectiveSettings;
import java.lang.management.ManagementFactory;
import java.lang.management.MonitorInfo;
import java.lang.management.RuntimeMXBean;
import java.lang.management.ThreadInfo;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Writes this node's files of a support bundle. Secrets are removed here, so they never leave the
 * node. Nothing here needs a quorum.
 *
 * @param tokens secrets that are not among the settings
 */
public record NodeDiagnostics(
    String version,
    EffectiveSettings settings,
    Supplier<List<String>> tokens,
    Supplier<String> log,
    Supplier<String> warnings,
    Supplier<CompletionStage<ClusterStatus>> status,
    Supplier<String> metrics) {
  static final String TOPIC = "diagnostics";
  static final List<String> FILES =
      List.of(
          "versions.txt",
          "settings.txt",
          "status.json",
          "metrics.txt",
          "threads.txt",
          "log.txt",
          "warnings.txt");

  private static final long STATUS_TIMEOUT_SECONDS = 15;

  /** Starts to answer the requests of all nodes. */
  public void serve(NodeCalls calls) {
    calls.serve(TOPIC, this::file);
  }

  private String file(String name) {
    EffectiveSettings.Redacted redacted = settings.redacted();
    String text =
        switch (name) {
          case "versions.txt" -> versions();
          case "settings.txt" -> redacted.text();
          case "status.json" -> statusJson();
          case "metrics.txt" -> metrics.get();
          case "threads.txt" -> threadDump();
          case "log.txt" -> log.get();
          case "warnings.txt" -> warnings.get();
          default -> throw new IllegalArgumentException("this release has no file " + name);
        };
    List<String> secrets = new ArrayList<>(redacted.secrets());
    secrets.addAll(tokens.get());
    return new SecretScrubber(secrets).scrub(text);
  }

  private String statusJson() {
    return AdminJson.write(
        status
            .get()
            .toCompletableFuture()
            .orTimeout(STATUS_TIMEOUT_SECONDS, TimeUnit.SECONDS)
            .join());
  }

  private String versions() {
    RuntimeMXBean runtime = ManagementFactory.getRuntimeMXBean();
    return """
        staffetta: %s
        java: %s %s (%s)
        system: %s %s %s
        processors: %d
        maximum heap: %d MiB
        started: %s
        clock: %s
        JVM arguments: %s
        """
        .formatted(
            version,
            runtime.getVmName(),
            Runtime.version(),
            runtime.getVmVendor(),
            System.getProperty("os.name"),
            System.getProperty("os.version"),
            System.getProperty("os.arch"),
            Runtime.getRuntime().availableProcessors(),
            Runtime.getRuntime().maxMemory() >> 20,
            Instant.ofEpochMilli(runtime.getStartTime()),
            Instant.now(),
            runtime.getInputArguments().stream()
                .map(SecretScrubber::scrubJvmArgument)
                .collect(Collectors.joining(" ")));
  }

  /** {@link ThreadInfo#toString} would show only eight frames. */
  private static String threadDump() {
    StringBuilder dump = new StringBuilder();
    // Listing the owners of java.util.concurrent locks would pause the node to walk its heap.
    for (ThreadInfo thread : ManagementFactory.getThreadMXBean().dumpAllThreads(true, false)) {
      dump.append(
          "\"%s\" #%d %s"
              .formatted(thread.getThreadName(), thread.getThreadId(), thread.getThreadState()));
      if (thread.getLockName() != null) {
        dump.append(" on ").append(thread.getLockName());
      }
      if (thread.getLockOwnerName() != null) {
        dump.append(" owned by \"").append(thread.getLockOwnerName()).append('"');
      }
      StackTraceElement[] frames = thread.getStackTrace();
      for (int depth = 0; depth < frames.length; depth++) {
        dump.append("\n\tat ").append(frames[depth]);
        for (MonitorInfo monitor : thread.getLockedMonitors()) {
          if (monitor.getLockedStackDepth() == depth) {
            dump.append("\n\t- locked ").append(monitor);
          }
        }
      }
      dump.append("\n\n");
    }
    return dump.toString();
  }
}
