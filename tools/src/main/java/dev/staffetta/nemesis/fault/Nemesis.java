package dev.staffetta.nemesis.fault;

import static java.util.concurrent.CompletableFuture.delayedExecutor;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import dev.staffetta.nemesis.fault.Fault.CutPair;
import dev.staffetta.nemesis.fault.Fault.FillDisk;
import dev.staffetta.nemesis.fault.Fault.Isolate;
import dev.staffetta.nemesis.fault.Fault.Kill;
import dev.staffetta.nemesis.fault.Fault.LoseLeader;
import dev.staffetta.nemesis.fault.Fault.SlowDisk;
import dev.staffetta.nemesis.fault.Fault.Stop;
import dev.staffetta.nemesis.fault.Fault.Strand;
import dev.staffetta.nemesis.history.NetworkPartitionPeriod;
import dev.staffetta.nemesis.history.TimeSpan;
import dev.staffetta.nemesis.load.FaultTimeline;
import dev.staffetta.nemesis.load.HistoryRecorder;
import dev.staffetta.process.ServerProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;

/** Injects and reverts faults, and records which nodes' sessions they may end. */
public final class Nemesis {
  /** Time for a paused or isolated node to notice that it was marked down, and rejoin. */
  private static final Duration FINDS_OUT_WITHIN = Duration.ofSeconds(20);

  /** Time for a restarted node to become healthy after its first greeting. */
  private static final Duration STARTS_WITHIN = Duration.ofSeconds(3);

  /** Time for two nodes to elect all leaders after the third leaves or returns. */
  private static final Duration ELECTED_WITHIN = Duration.ofSeconds(4);

  /** Shorter than the second or more after which a leader without a quorum steps down. */
  private static final Duration LAST_ANSWERS = Duration.ofMillis(500);

  /** Long enough for the compactor to begin its next volume. */
  private static final Duration HANGS_BEFORE_POWER_CUT = Duration.ofMillis(1_200);

  private static final Duration COPY_BEGINS_WITHIN = Duration.ofSeconds(20);
  private static final String COPY_BEGINS = "fetching missing message bodies";

  private static final Duration FOR_EVER = Duration.ofDays(1);

  private static final Duration STOPS_BY_ITSELF = Duration.ofMinutes(1);

  public interface Action {
    void run() throws IOException, InterruptedException;
  }

  private final ProcessCluster cluster;
  private final HistoryRecorder recorder;
  private final FaultTimeline faultTimeline;
  private final RejoinGracePeriod gracePeriod;
  private final StoreAudit audit;

  public Nemesis(ProcessCluster cluster, HistoryRecorder recorder, FaultTimeline faultTimeline) {
    this(cluster, recorder, faultTimeline, new StoreAudit(cluster, recorder));
  }

  /** Creates a nemesis that continues an existing audit of the cluster. */
  public Nemesis(
      ProcessCluster cluster,
      HistoryRecorder recorder,
      FaultTimeline faultTimeline,
      StoreAudit audit) {
    this.audit = audit;
    this.cluster = cluster;
    this.recorder = recorder;
    this.faultTimeline = faultTimeline;
    this.gracePeriod =
        new RejoinGracePeriod(
            faultTimeline,
            node -> !cluster.isUnready(node),
            recorder::now,
            pause -> delayedExecutor(pause.toMillis(), MILLISECONDS, Nemesis::beside));
  }

  private static void beside(Runnable look) {
    Thread thread = new Thread(look, "nemesis-aftermath");
    thread.setDaemon(true);
    thread.start();
  }

  /** Injects and reverts a fault with the plan's timing. */
  public void carryOut(FaultPlan plan) throws IOException, InterruptedException {
    carryOut(plan, () -> {});
  }

  /** Injects a fault, and runs an action as soon as it is in effect. */
  public void carryOut(FaultPlan plan, Action meanwhile) throws IOException, InterruptedException {
    Thread.sleep(plan.before().toMillis());
    Fault fault = plan.fault();
    long began = recorder.now();
    List<String> disturbed = disturbed(fault, began);
    disturbed.forEach(node -> faultTimeline.begin(node, began));
    strike(fault);
    meanwhile.run();
    Thread.sleep(plan.lasts().toMillis());
    if (fault instanceof Isolate isolate && isolate.bothWays()) {
      noteIsolation(isolate.nodes(), isolate.forgets(), new TimeSpan(began, recorder.now()));
    } else if (fault instanceof Strand strand) {
      noteIsolation(strand.nodes(), strand.forgets(), new TimeSpan(began, recorder.now()));
    }
    undo(fault);
    boolean isStarted =
        fault instanceof Kill
            || fault instanceof FillDisk
            || fault instanceof LoseLeader
            || fault instanceof Fault.PowerCut
            || fault instanceof Fault.LongAbsence;
    Duration within = isStarted ? STARTS_WITHIN : FINDS_OUT_WITHIN;
    long then = recorder.now() + within.toNanos();
    disturbed.forEach(node -> faultTimeline.end(node, then));
    if (!isStarted) {
      disturbed.forEach(node -> gracePeriod.expect(node, FINDS_OUT_WITHIN));
    }
  }

  /** The affected nodes: all of them if another is still recovering, since quorum may be lost. */
  private List<String> disturbed(Fault fault, long now) {
    List<String> others =
        new ArrayList<>(cluster.numbers().stream().map(number -> "node" + number).toList());
    List<String> struck = fault.nodes().stream().map(number -> "node" + number).toList();
    others.removeAll(struck);
    boolean isAlone = !faultTimeline.areAny(others, now);
    return isAlone ? struck : cluster.numbers().stream().map(number -> "node" + number).toList();
  }

  private void noteIsolation(List<Integer> nodes, boolean forgets, TimeSpan span) {
    Set<String> names = nodes.stream().map(n -> "node" + n).collect(Collectors.toSet());
    if (2 * names.size() < cluster.numbers().size()) {
      recorder.add(new NetworkPartitionPeriod(names, span, forgets));
    }
  }

  void strike(Fault fault) throws IOException, InterruptedException {
    if (fault instanceof Kill kill) {
      for (int node : kill.nodes()) {
        cluster.process(node).kill();
      }
    } else if (fault instanceof Stop stop) {
      for (int node : stop.nodes()) {
        cluster.process(node).signal("STOP");
      }
    } else if (fault instanceof Isolate isolate) {
      cluster.cut(isolate.nodes(), others(isolate), isolate.bothWays());
    } else if (fault instanceof Strand strand) {
      cluster.cut(strand.nodes(), others(strand), true);
      strike(new Stop(strand.nodes()));
      Thread.sleep(strand.standsStill().toMillis());
      undo(new Stop(strand.nodes()));
    } else if (fault instanceof CutPair pair) {
      cluster.cut(pair.nodes().subList(0, 1), pair.nodes().subList(1, 2), true);
    } else if (fault instanceof FillDisk fill) {
      for (int node : fill.nodes()) {
        cluster.fillDisk(node, fill.untilItStops());
      }
    } else if (fault instanceof SlowDisk slow) {
      for (int node : slow.nodes()) {
        cluster.slowDisk(node, slow.longer());
      }
    } else if (fault instanceof LoseLeader three) {
      cluster.process(three.nodes().get(0)).kill();
      // Wait for the other two nodes to lead all partitions.
      Thread.sleep(ELECTED_WITHIN.toMillis());
      cluster.slowDisk(three.nodes().get(1), FOR_EVER);
    } else if (fault instanceof Fault.LongAbsence away) {
      strike(new Kill(away.nodes()));
    } else if (fault instanceof Fault.FlipBits flip) {
      cluster.files(flip.nodes().get(0)).flipBits(new Random(flip.seed()));
    } else if (fault instanceof Fault.LoseVolume lose) {
      cluster.files(lose.nodes().get(0)).loseVolume(new Random(lose.seed()));
    } else if (fault instanceof Fault.PowerCut cut) {
      cutPower(cut);
    }
  }

  private void cutPower(Fault.PowerCut cut) throws IOException, InterruptedException {
    if (cut.isDiskHanging()) {
      strike(new SlowDisk(cut.nodes(), FOR_EVER));
      Thread.sleep(HANGS_BEFORE_POWER_CUT.toMillis());
    }
    List<Integer> running = cut.nodes().stream().filter(n -> cluster.process(n).isAlive()).toList();
    strike(new Stop(running));
    // A node's child processes would keep its file system busy.
    List<ProcessHandle> children =
        running.stream()
            .flatMap(node -> ProcessHandle.of(cluster.process(node).pid()).stream())
            .flatMap(ProcessHandle::descendants)
            .toList();
    children.forEach(ProcessHandle::destroyForcibly);
    strike(new Kill(running));
    children.forEach(child -> child.onExit().join());
    Random random = new Random(cut.seed());
    for (int node : cut.nodes()) {
      cluster.speedUpDisk(node);
      if (cluster.hasSmallDisks()) {
        cluster.cutPower(node, random);
      }
    }
  }

  /** Starts a node, and cuts its power soon after it has begun to fetch what it missed. */
  private void cutPowerDuringCopy(int node, long seed) throws IOException, InterruptedException {
    long before = cluster.countInLog(node, COPY_BEGINS);
    long deadline = System.nanoTime() + COPY_BEGINS_WITHIN.toNanos();
    cluster.process(node).launch();
    while (cluster.countInLog(node, COPY_BEGINS) == before && System.nanoTime() < deadline) {
      Thread.sleep(50);
    }
    Thread.sleep(new Random(seed).nextInt(1_500));
    cutPower(new Fault.PowerCut(List.of(node), false, seed));
  }

  private List<Integer> others(Fault fault) {
    Set<Integer> others = new HashSet<>(cluster.numbers());
    fault.nodes().forEach(others::remove);
    return List.copyOf(others);
  }

  private void undo(Fault fault) throws IOException, InterruptedException {
    if (fault instanceof Kill kill) {
      for (int node : kill.nodes()) {
        cluster.process(node).launch();
      }
      for (int node : kill.nodes()) {
        awaitGreeting(node);
      }
    } else if (fault instanceof Stop stop) {
      for (int node : stop.nodes()) {
        cluster.process(node).signal("CONT");
      }
    } else if (fault instanceof Isolate isolate) {
      cluster.healLinks(isolate.forgets());
    } else if (fault instanceof Strand strand) {
      cluster.healLinks(strand.forgets());
    } else if (fault instanceof CutPair pair) {
      cluster.healLinks(pair.forgets());
    } else if (fault instanceof FillDisk fill) {
      for (int node : fill.nodes()) {
        makeRoom(node, fill.untilItStops());
      }
    } else if (fault instanceof SlowDisk slow) {
      for (int node : slow.nodes()) {
        cluster.speedUpDisk(node);
      }
    } else if (fault instanceof LoseLeader three) {
      loseLeader(three.nodes().get(0), three.nodes().get(1), three.nodes().get(2));
    } else if (fault instanceof Fault.PowerCut cut) {
      undo(new Kill(cut.nodes()));
    } else if (fault instanceof Fault.LongAbsence away) {
      if (away.losesPower()) {
        cutPowerDuringCopy(away.nodes().get(0), away.seed());
      }
      undo(new Kill(away.nodes()));
    } else if (fault instanceof Fault.FlipBits || fault instanceof Fault.LoseVolume) {
      // Before the same chunk can be damaged on another node.
      audit.run(fault.nodes());
    }
  }

  /**
   * Kills the leader just after it has acknowledged writes based on the slow node's last replies.
   */
  private void loseLeader(int dead, int slow, int leader) throws IOException, InterruptedException {
    cluster.cutRequests(leader, slow);
    cluster.speedUpDisk(slow);
    Thread.sleep(LAST_ANSWERS.toMillis());
    cluster.process(leader).kill();
    cluster.healLinks(true);
    undo(new Kill(List.of(dead)));
    Thread.sleep(ELECTED_WITHIN.toMillis());
    undo(new Kill(List.of(leader)));
  }

  private void makeRoom(int node, boolean hasToStop) throws IOException, InterruptedException {
    ServerProcess process = cluster.process(node);
    if (hasToStop && !process.awaitEnd(STOPS_BY_ITSELF)) {
      recorder.complain("the nemesis", "node" + node, "does not stop though its disk is full");
    }
    cluster.clearDisk(node);
    if (!process.isAlive()) {
      process.launch();
      awaitGreeting(node);
    }
  }

  private void awaitGreeting(int node) throws InterruptedException {
    try {
      cluster.process(node).awaitGreeting();
    } catch (IOException doesNot) {
      String why = doesNot.getMessage().lines().findFirst().orElse("");
      recorder.complain("the nemesis", "node" + node, "does not come back: " + why);
    }
  }

  /** Records a violation for each node that has exited or does not become ready. */
  public void expectAllReady(Duration limit) throws InterruptedException {
    cluster
        .awaitReady(limit)
        .forEach(name -> recorder.complain("the nemesis", name, "is not ready after " + limit));
    cluster.numbers().stream()
        .filter(number -> !cluster.process(number).isAlive())
        .forEach(n -> recorder.complain("the nemesis", "node" + n, "its process ended by itself"));
  }
}
