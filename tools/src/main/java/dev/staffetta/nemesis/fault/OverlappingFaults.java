package dev.staffetta.nemesis.fault;

import dev.staffetta.nemesis.load.FaultTimeline;
import dev.staffetta.nemesis.load.HistoryRecorder;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;

/**
 * Faults that begin while others last, and end node by node. No method waits for a node to return.
 * Used by one thread.
 */
public final class OverlappingFaults {
  private static final Duration FOR_EVER = Duration.ofDays(1);

  /** Time for a node that looks healthy to notice that it was marked down. */
  private static final Duration AFTERMATH = Duration.ofSeconds(20);

  private final ProcessCluster cluster;
  private final HistoryRecorder recorder;
  private final FaultTimeline timeline;
  private final Nemesis nemesis;
  private final Set<Integer> down = new TreeSet<>();
  private final Set<Integer> paused = new TreeSet<>();
  private Optional<Integer> rottenNode = Optional.empty();

  public OverlappingFaults(
      ProcessCluster cluster, HistoryRecorder recorder, FaultTimeline timeline) {
    this.cluster = cluster;
    this.recorder = recorder;
    this.timeline = timeline;
    this.nemesis = new Nemesis(cluster, recorder, timeline);
  }

  /** Injects a fault, and describes it. */
  public String strike(Strike strike, List<Integer> nodes, Random random)
      throws IOException, InterruptedException {
    // Any node may lose its quorum.
    cluster.numbers().forEach(node -> timeline.begin("node" + node, recorder.now()));
    requireNoneHasExited();
    List<Integer> running = nodes.stream().filter(node -> !down.contains(node)).toList();
    switch (strike) {
      case KILL -> takeDown(new Fault.Kill(nodes));
      case RESTART -> {
        takeDown(new Fault.Kill(nodes));
        resume(nodes);
      }
      case POWER_CUT -> takeDown(new Fault.PowerCut(nodes, false, random.nextLong()));
      case PAUSE -> {
        nemesis.strike(new Fault.Stop(running));
        paused.addAll(running);
      }
      case ISOLATE -> {
        boolean bothWays = random.nextInt(3) > 0;
        for (int node : nodes) {
          nemesis.strike(new Fault.Isolate(List.of(node), bothWays, false));
        }
      }
      case CUT_RAFT ->
          nodes.forEach(node -> others(node).forEach(other -> cluster.cutStores(node, other)));
      case SLOW_FSYNC ->
          nemesis.strike(
              new Fault.SlowDisk(running, Duration.ofMillis(random.nextInt(300, 4_000))));
      case HANG_FSYNC -> nemesis.strike(new Fault.SlowDisk(running, FOR_EVER));
      case ROT -> {
        FileKind kind = List.of(FileKind.values()).get(random.nextInt(FileKind.values().length));
        return rot(rottenNode.orElse(nodes.get(0)), kind, random);
      }
    }
    return strike + " of nodes " + nodes;
  }

  /**
   * Damages a node's files, and describes that. Damage can stay hidden for long, so only one node
   * ever gets any: each acknowledged write then keeps an intact copy.
   */
  public String rot(int node, FileKind kind, Random random) throws IOException {
    if (rottenNode.orElse(node) != node) {
      throw new IllegalArgumentException("node" + rottenNode.get() + " is damaged already");
    }
    rottenNode = Optional.of(node);
    cluster.files(node).rot(kind, random);
    return "ROT in each %s of %s node %d"
        .formatted(kind, down.contains(node) ? "stopped" : "running", node);
  }

  public Optional<Integer> rottenNode() {
    return rottenNode;
  }

  /** The nodes that are down or paused. */
  public List<Integer> absent() {
    return cluster.numbers().stream().filter(n -> down.contains(n) || paused.contains(n)).toList();
  }

  public List<Integer> others(int node) {
    return cluster.numbers().stream().filter(other -> other != node).toList();
  }

  /** Starts or continues these nodes, with healthy disks. */
  public void resume(List<Integer> nodes) throws IOException, InterruptedException {
    requireNoneHasExited();
    for (int node : nodes) {
      cluster.speedUpDisk(node);
      if (down.remove(node)) {
        cluster.process(node).launch();
      } else if (paused.remove(node)) {
        cluster.process(node).signal("CONT");
      }
    }
  }

  /** Call it when all faults have ended and the cluster is healthy: sessions must survive again. */
  public void noteHealthy() {
    long then = recorder.now() + AFTERMATH.toNanos();
    cluster.numbers().forEach(node -> timeline.end("node" + node, then));
  }

  /** Throws if a node has ended by itself. */
  public void requireNoneHasExited() throws IOException {
    for (int node : cluster.numbers()) {
      if (!down.contains(node) && !cluster.process(node).isAlive()) {
        throw new IOException("the process of node" + node + " ended by itself");
      }
    }
  }

  private void takeDown(Fault fault) throws IOException, InterruptedException {
    nemesis.strike(fault);
    down.addAll(fault.nodes());
    fault.nodes().forEach(paused::remove);
  }
}
