package dev.staffetta.nemesis.fault;

import dev.staffetta.process.AgentJar;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Holds nodes that were started with {@link #javaOption} at one {@link Step}, until they are
 * released.
 */
public final class Breakpoints implements AutoCloseable {
  private final Path directory;
  private final Step step;

  /** Process ids by node number. A restarted node has another process, and is not held. */
  private final Map<Integer, Long> pids = new TreeMap<>();

  /** Arms the step on these nodes. */
  public Breakpoints(ProcessCluster cluster, Step step, List<Integer> nodes) throws IOException {
    this.directory = directory(cluster.directory());
    this.step = step;
    for (int node : nodes) {
      long pid = cluster.process(node).pid();
      pids.put(node, pid);
      Files.deleteIfExists(BreakpointAgent.reachedFile(directory, step.name(), pid));
      Files.createFile(BreakpointAgent.armedFile(directory, step.name(), pid));
    }
  }

  /** Packs the agent into a cluster's directory, and returns the option that loads it. */
  public static String javaOption(Path clusterDirectory) throws IOException {
    Path directory = Files.createDirectories(directory(clusterDirectory));
    Path agent = directory.resolve("agent.jar");
    AgentJar.pack(
        agent,
        BreakpointAgent.class,
        BreakpointAgent.Inserter.class,
        BreakpointAgent.Inserter.Calls.class,
        Step.class,
        SplitStep.class,
        RecoveryStep.class);
    return "-javaagent:" + agent + "=" + directory;
  }

  /** Waits for the first of these nodes that reaches the step, and returns its number. */
  public int awaitFirst(List<Integer> nodes, Duration limit)
      throws IOException, InterruptedException {
    long deadline = System.nanoTime() + limit.toNanos();
    while (System.nanoTime() < deadline) {
      for (int node : nodes) {
        if (isReached(node)) {
          return node;
        }
      }
      Thread.sleep(5);
    }
    throw new IOException("none of nodes " + nodes + " reached " + step + " in " + limit);
  }

  public boolean isReached(int node) {
    return Files.exists(BreakpointAgent.reachedFile(directory, step.name(), pids.get(node)));
  }

  /** Releases all nodes. */
  @Override
  public void close() throws IOException {
    for (long pid : pids.values()) {
      Files.deleteIfExists(BreakpointAgent.armedFile(directory, step.name(), pid));
    }
  }

  private static Path directory(Path clusterDirectory) {
    return clusterDirectory.resolve("breakpoints");
  }
}
