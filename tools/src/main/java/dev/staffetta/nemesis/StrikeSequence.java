package dev.staffetta.nemesis;

import dev.staffetta.nemesis.RecoveryTrigger.Begun;
import dev.staffetta.nemesis.fault.OverlappingFaults;
import dev.staffetta.nemesis.fault.ProcessCluster;
import dev.staffetta.nemesis.fault.Strike;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.function.Consumer;

/** Chooses, times and prints the faults of one round of {@link DoubleFaultScenario}. */
final class StrikeSequence {
  /** Enough for the clients to have written to each partition. */
  private static final int WRITES = 12;

  /** Longer than two of Raft's request timeouts. */
  private static final Duration HANGS_FOR = Duration.ofSeconds(7);

  /** These two only limit a wait for writes, which the faults may have made impossible. */
  private static final Duration FAILOVER = Duration.ofSeconds(4);

  private static final Duration START = Duration.ofSeconds(15);

  private final ScenarioContext context;
  private final ProcessCluster cluster;
  private final OverlappingFaults faults;
  private final Random random;
  private final Consumer<String> out;

  StrikeSequence(
      ScenarioContext context, OverlappingFaults faults, Random random, Consumer<String> out) {
    this.context = context;
    this.cluster = context.cluster();
    this.faults = faults;
    this.random = random;
    this.out = out;
  }

  /** In two of three cases, lets one of these nodes fall behind until the links are healed. */
  void maybeLag(List<Integer> nodes) throws IOException, InterruptedException {
    if (random.nextInt(3) > 0) {
      strike(Strike.CUT_RAFT, any(nodes));
      awaitWrites(FAILOVER);
    }
  }

  void strike(Strike strike, int node) throws IOException, InterruptedException {
    strike(strike, List.of(node));
  }

  private void strike(Strike strike, List<Integer> nodes) throws IOException, InterruptedException {
    boolean isPossible = strike != Strike.POWER_CUT || cluster.hasSmallDisks();
    say(faults.strike(isPossible ? strike : Strike.KILL, nodes, random));
  }

  /** Strikes inside a recovery, lets it continue, and often strikes again. */
  void strikeInside(Begun begun, RecoveryTrigger trigger) throws IOException, InterruptedException {
    switch (random.nextInt(4)) {
      case 0 -> loseUnsyncedData(begun);
      case 1 -> keepAway(begun, trigger);
      default -> strikeAtRandom(begun);
    }
  }

  /** A restart hides what was not fsynced, and only a power cut shows it. */
  private void loseUnsyncedData(Begun begun) throws IOException, InterruptedException {
    List<Integer> victims = victims(begun);
    strikeAndRelease(begun, Strike.HANG_FSYNC, victims);
    // Briefly, because the kernel writes everything back within about 30 seconds.
    awaitWrites(FAILOVER);
    if (random.nextInt(4) > 0) {
      strike(Strike.RESTART, victims);
      letItWork(Strike.RESTART);
    }
    strike(Strike.POWER_CUT, random.nextBoolean() ? victims : cluster.numbers());
  }

  /** The recovering node falls so far behind that it needs a snapshot as well. */
  private void keepAway(Begun begun, RecoveryTrigger trigger)
      throws IOException, InterruptedException {
    cluster.healLinks(true);
    faults.resume(faults.others(begun.recovering()));
    Strike strike = any(List.of(Strike.CUT_RAFT, Strike.CUT_RAFT, Strike.KILL, Strike.POWER_CUT));
    strikeAndRelease(begun, strike, List.of(begun.recovering()));
    trigger.leaveBehind(begun.recovering());
  }

  private void strikeAtRandom(Begun begun) throws IOException, InterruptedException {
    Strike strike = any(List.of(Strike.values()));
    strikeAndRelease(begun, strike, victims(begun));
    letItWork(strike);
    for (int more = 0; more < 2 && random.nextInt(3) > 0; more++) {
      strike = any(List.of(Strike.values()));
      strike(strike, victims(begun));
      letItWork(strike);
    }
  }

  private void strikeAndRelease(Begun begun, Strike strike, List<Integer> victims)
      throws IOException, InterruptedException {
    try (var held = begun.held()) {
      strike(strike, victims);
    }
  }

  private void letItWork(Strike strike) throws IOException, InterruptedException {
    switch (strike) {
      case HANG_FSYNC, SLOW_FSYNC, PAUSE -> Thread.sleep(HANGS_FOR.toMillis());
      case RESTART -> {
        Await.within(START, this::hasEveryNodeStarted);
        awaitWrites(FAILOVER);
      }
      default -> awaitWrites(Duration.ofMillis(random.nextLong(FAILOVER.toMillis())));
    }
  }

  private boolean hasEveryNodeStarted() throws InterruptedException {
    return cluster.awaitReady(Duration.ofMillis(1)).size() <= faults.absent().size();
  }

  /**
   * Ends all faults. One absent node returns last, most often the one that knows most, so that the
   * other two have to do without it.
   */
  void end(Begun begun) throws IOException, InterruptedException {
    List<Integer> absent = faults.absent();
    cluster.healLinks(random.nextBoolean());
    if (!absent.isEmpty()) {
      int last =
          random.nextInt(4) > 0 && absent.contains(begun.source()) ? begun.source() : any(absent);
      faults.resume(faults.others(last));
      say("all faults end, but node " + last + " stays away");
      // The clients of a paused node get no reply, and would soon report a hang.
      awaitWrites(
          cluster.process(last).isAlive() ? FAILOVER.multipliedBy(2) : START.multipliedBy(2));
    }
    faults.resume(cluster.numbers());
    say("all faults end");
  }

  int third(Begun begun) {
    return faults.others(begun.recovering()).stream()
        .filter(node -> node != begun.source())
        .findFirst()
        .orElseThrow();
  }

  private List<Integer> victims(Begun begun) {
    return switch (random.nextInt(5)) {
      case 0, 1 -> List.of(begun.recovering());
      case 2 -> List.of(begun.source());
      case 3 -> List.of(third(begun));
      default -> cluster.numbers();
    };
  }

  /** Gives the faults some acknowledged writes to lose. */
  void awaitWrites() throws IOException, InterruptedException {
    awaitWrites(START);
  }

  private void awaitWrites(Duration limit) throws IOException, InterruptedException {
    long wanted = context.recorder().acknowledged() + WRITES;
    Await.within(limit, () -> context.recorder().acknowledged() >= wanted);
  }

  /** Prints a line with the history's time. */
  void say(String line) {
    out.accept(
        String.format(
            Locale.ROOT,
            "  %5.1f s, %4d acknowledged: %s",
            context.recorder().now() / 1e9,
            context.recorder().acknowledged(),
            line));
  }

  private <T> T any(List<T> some) {
    return some.get(random.nextInt(some.size()));
  }
}
