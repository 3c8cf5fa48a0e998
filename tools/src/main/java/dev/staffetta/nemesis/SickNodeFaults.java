package dev.staffetta.nemesis;

import dev.staffetta.admin.cluster.ClusterStatus;
import dev.staffetta.nemesis.fault.ClusterAdmin;
import dev.staffetta.nemesis.fault.ProcessCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Injects the faults of {@link SickNodeScenario} into three nodes, and checks what an operator must
 * see while they last. Used by one thread, which it blocks for the length of a fault.
 */
final class SickNodeFaults {
  static final Duration PAUSE = Duration.ofSeconds(6);

  private static final Duration HANG = Duration.ofDays(1);
  private static final Duration LIMP = Duration.ofMillis(500);
  private static final Duration CLOCK_JUMP = Duration.ofDays(30);
  private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(15);
  private static final double PACKET_LOSS = 0.2;
  private static final int BUSY_LOOPS = 24;

  enum Kind {
    /** A node's fsync does not return. It comes first, because the first round is the longest. */
    HANG,
    /** A node's fsync takes 500 ms. */
    LIMP,
    /** The disks of all nodes are slow. */
    ALL_LIMP,
    /** A node's fsync fails with an I/O error. */
    EIO,
    /** Two nodes cannot reach each other; both reach the third. */
    LINK,
    /** The link between two nodes is cut in one direction. */
    ONE_WAY,
    /** Only the stores of two nodes cannot reach each other. */
    STORE_LINK,
    /** One node's store cannot connect to another's, which still connects to it. */
    STORE_ONE_WAY,
    /** The link between two nodes loses a fifth of its packets. */
    LOSS,
    /** All links of a node lose a fifth of their packets. */
    NODE_LOSS,
    /** A node reaches no other. */
    ISOLATE,
    /** A node's process is stopped for six seconds. */
    PAUSE,
    /** One node gets CPU time only in short bursts, as from an overcommitted host. */
    STARVED,
    /** Busy loops run beside the nodes. */
    CPU,
    /** A node's wall clock jumps by 30 days, ahead or back, and later returns. */
    CLOCK
  }

  /**
   * A fault that is over.
   *
   * @param sickNode the node whose own clients may suffer; of a link, the cluster chooses one
   * @param involved the nodes of which one may be marked down
   */
  record Injected(String what, Optional<String> sickNode, List<String> involved) {
    Injected(String what, Optional<String> sickNode) {
      this(what, sickNode, sickNode.stream().toList());
    }

    Injected(String what, int... involved) {
      this(what, Optional.empty(), IntStream.of(involved).mapToObj(node -> "node" + node).toList());
    }
  }

  private final ScenarioContext context;
  private final ProcessCluster cluster;
  private final ClusterAdmin admin;
  private final Random random;
  private final Consumer<String> out;

  SickNodeFaults(ScenarioContext context, Random random, Consumer<String> out) {
    this.context = context;
    this.cluster = context.cluster();
    this.admin = new ClusterAdmin(cluster);
    this.random = random;
    this.out = out;
  }

  /** Returns when the fault is over. Every node leads a partition, so any is a fair victim. */
  Injected inject(Kind kind, Duration length) throws IOException, InterruptedException {
    int one = 1 + random.nextInt(3);
    int other = (one + random.nextInt(2)) % 3 + 1;
    return switch (kind) {
      case HANG -> slowDisk(one, HANG, "hangs", length);
      case LIMP -> slowDisk(one, LIMP, "takes 500 ms", length);
      case ALL_LIMP -> slowAllDisks(length);
      case EIO -> failDisk(one, length);
      case LINK -> cut(one, List.of(other), true, length);
      case ONE_WAY -> cut(one, List.of(other), false, length);
      case STORE_LINK -> cutStores(one, other, true, length);
      case STORE_ONE_WAY -> cutStores(one, other, false, length);
      case LOSS -> losePackets(one, List.of(other), length);
      case NODE_LOSS -> losePackets(one, List.of(other, 6 - one - other), length);
      case ISOLATE -> cut(one, List.of(other, 6 - one - other), true, length);
      case PAUSE -> pause(one);
      case STARVED -> throttle(one, length);
      case CPU -> starve(length);
      case CLOCK -> jumpClock(one, other, length);
    };
  }

  private Injected slowDisk(int sick, Duration fsync, String how, Duration length)
      throws IOException, InterruptedException {
    String name = "node" + sick;
    String what = name + "'s fsync " + how;
    int witness = sick % 3 + 1;
    long began = now();
    cluster.slowDisk(sick, fsync);
    if (expect(witness, what, "it leads nothing", status -> leadsNothing(status, name))) {
      out.accept(
          String.format(Locale.ROOT, "%s: others lead after %.1f s", what, (now() - began) / 1e9));
      expect(witness, what, "status names it", s -> node(s, name).state().startsWith("disk "));
      if (admin.isReady(sick)) {
        complain(what + ", but /ready is 200");
      }
      watch(witness, began, length, what + ", but it leads again", s -> leadsNothing(s, name));
    }
    sleepUntil(began, length);
    cluster.speedUpDisk(sick);
    return new Injected(what, Optional.of(name));
  }

  private Injected slowAllDisks(Duration length) throws IOException, InterruptedException {
    String what = "every fsync takes 500 ms";
    List<Long> terms = terms(admin.await(1, "it answers", STATUS_TIMEOUT, status -> true));
    long began = now();
    for (int node : cluster.numbers()) {
      cluster.slowDisk(node, LIMP);
    }
    watch(1, began, length, what + ", yet leadership moved", status -> terms(status).equals(terms));
    for (int node : cluster.numbers()) {
      if (!admin.isReady(node)) {
        complain(what + ", but node" + node + " is not ready");
      }
    }
    for (int node : cluster.numbers()) {
      cluster.speedUpDisk(node);
    }
    return new Injected(what, Optional.empty());
  }

  /** After a failed fsync nothing is known of the data, so the node may stop. */
  private Injected failDisk(int sick, Duration length) throws IOException, InterruptedException {
    String name = "node" + sick;
    String what = name + "'s fsync fails";
    long began = now();
    context.disturbances().begin(name, began);
    cluster.failDisk(sick);
    expect(sick % 3 + 1, what, "status names it", s -> !node(s, name).state().equals("up"));
    sleepUntil(began, length);
    cluster.speedUpDisk(sick);
    if (!cluster.process(sick).isAlive()) {
      cluster.process(sick).start();
    }
    return new Injected(what, Optional.of(name));
  }

  private Injected cut(int node, List<Integer> from, boolean bothWays, Duration length)
      throws InterruptedException {
    cluster.cut(List.of(node), from, bothWays);
    Thread.sleep(length.toMillis());
    cluster.healLinks(random.nextBoolean());
    return new Injected(
        "node%d is cut off from %s%s".formatted(node, from, bothWays ? "" : " in one direction"),
        node,
        from.size() == 1 ? from.get(0) : node);
  }

  private Injected cutStores(int one, int other, boolean bothWays, Duration length)
      throws InterruptedException {
    if (bothWays) {
      cluster.cutStores(one, other);
    } else {
      cluster.cutRequests(one, other);
    }
    Thread.sleep(length.toMillis());
    cluster.healLinks(random.nextBoolean());
    return new Injected(
        "the store link between node%d and node%d is cut%s"
            .formatted(one, other, bothWays ? "" : " in one direction"),
        one,
        other);
  }

  private Injected losePackets(int node, List<Integer> to, Duration length)
      throws InterruptedException {
    to.forEach(other -> cluster.losePackets(node, other, PACKET_LOSS));
    Thread.sleep(length.toMillis());
    cluster.healLinks(false);
    String what = "20 %% packet loss between node%d and %s".formatted(node, to);
    return to.size() == 1
        ? new Injected(what, node, to.getFirst())
        : new Injected(what, Optional.of("node" + node));
  }

  /** The stalls are around the time after which a node counts as unreachable. */
  private Injected throttle(int node, Duration length) throws IOException, InterruptedException {
    for (long began = now(); now() - began < length.toNanos(); ) {
      cluster.process(node).signal("STOP");
      Thread.sleep(random.nextInt(200, 2600));
      cluster.process(node).signal("CONT");
      Thread.sleep(random.nextInt(10, 150));
    }
    return new Injected(
        "node%d is starved of CPU time".formatted(node), Optional.of("node" + node));
  }

  private Injected pause(int node) throws IOException, InterruptedException {
    cluster.process(node).signal("STOP");
    Thread.sleep(PAUSE.toMillis());
    cluster.process(node).signal("CONT");
    return new Injected("node%d is paused".formatted(node), node);
  }

  private static Injected starve(Duration length) throws InterruptedException {
    AtomicBoolean isOver = new AtomicBoolean();
    try {
      for (int i = 0; i < BUSY_LOOPS; i++) {
        new Thread(
                () -> {
                  while (!isOver.get()) {
                    Thread.onSpinWait();
                  }
                },
                "busy-loop")
            .start();
      }
      Thread.sleep(length.toMillis());
    } finally {
      isOver.set(true);
    }
    return new Injected(BUSY_LOOPS + " busy loops", Optional.empty());
  }

  private Injected jumpClock(int sick, int witness, Duration length)
      throws IOException, InterruptedException {
    String name = "node" + sick;
    boolean isAhead = random.nextBoolean();
    String what = name + "'s clock is 30 days " + (isAhead ? "ahead" : "behind");
    long began = now();
    cluster.offsetClock(sick, isAhead ? CLOCK_JUMP : CLOCK_JUMP.negated());
    expect(witness, what, "status names it", s -> node(s, name).clockOffsetSeconds() != 0);
    sleepUntil(began, length);
    cluster.offsetClock(sick, Duration.ZERO);
    return new Injected(what, Optional.empty());
  }

  /** Complains and returns false if the status does not meet the condition in time. */
  private boolean expect(int witness, String fault, String what, Predicate<ClusterStatus> condition)
      throws InterruptedException {
    try {
      admin.await(witness, what, STATUS_TIMEOUT, condition);
      return true;
    } catch (IOException timeout) {
      complain(fault + ": " + timeout.getMessage());
      return false;
    }
  }

  /** Checks an invariant until the fault's time is over. */
  private void watch(
      int witness,
      long began,
      Duration length,
      String complaint,
      Predicate<ClusterStatus> invariant)
      throws IOException, InterruptedException {
    ClusterStatus last =
        admin.await(
            witness,
            "the fault is over",
            length.plus(STATUS_TIMEOUT),
            status -> !invariant.test(status) || now() - began > length.toNanos());
    if (!invariant.test(last)) {
      complain(complaint);
    }
  }

  private void sleepUntil(long began, Duration length) throws InterruptedException {
    Thread.sleep(Math.max(0, length.minusNanos(now() - began).toMillis()));
  }

  private static boolean leadsNothing(ClusterStatus status, String node) {
    return status.partitions().stream()
        .allMatch(
            partition -> partition.leader().startsWith("node") && !partition.leader().equals(node));
  }

  private static ClusterStatus.NodeStatus node(ClusterStatus status, String name) {
    return status.nodes().stream().filter(node -> node.name().equals(name)).findAny().orElseThrow();
  }

  private static List<Long> terms(ClusterStatus status) {
    return status.partitions().stream().map(ClusterStatus.PartitionStatus::term).toList();
  }

  private long now() {
    return context.recorder().now();
  }

  private void complain(String what) {
    context.recorder().complain("the operator", "all", what);
  }
}
