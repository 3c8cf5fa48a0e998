package dev.staffetta.nemesis.fault;

import dev.staffetta.nemesis.fault.Fault.CutPair;
import dev.staffetta.nemesis.fault.Fault.FillDisk;
import dev.staffetta.nemesis.fault.Fault.Isolate;
import dev.staffetta.nemesis.fault.Fault.Kill;
import dev.staffetta.nemesis.fault.Fault.LoseLeader;
import dev.staffetta.nemesis.fault.Fault.SlowDisk;
import dev.staffetta.nemesis.fault.Fault.Stop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/**
 * A randomly chosen fault and its timing.
 *
 * @param before delay before the injection
 * @param lasts time until the fault is reverted
 */
public record FaultPlan(Fault fault, Duration before, Duration lasts) {
  /**
   * Chooses a random plan.
   *
   * @param nodes all nodes
   * @param leaders the preferred victims; may be empty
   */
  public static FaultPlan random(
      Random random, List<Integer> nodes, Collection<Integer> leaders, FaultKind kind) {
    List<Integer> worth =
        leaders.isEmpty() || random.nextInt(3) == 0 ? nodes : List.copyOf(leaders);
    List<Integer> one = List.of(worth.get(random.nextInt(worth.size())));
    return of(kind, nodes, one, random);
  }

  /** A fault of exactly these nodes, with random times. */
  public static FaultPlan against(List<Integer> victims, FaultKind kind, Random random) {
    return of(kind, victims, victims, random);
  }

  private static FaultPlan of(
      FaultKind kind, List<Integer> nodes, List<Integer> one, Random random) {
    Duration before = millis(500, 3_000, random);
    return switch (kind) {
      case KILL -> new FaultPlan(new Kill(one), before, millis(100, 8_000, random));
      case STOP -> new FaultPlan(new Stop(one), before, millis(500, 12_000, random));
      case CUT -> new FaultPlan(cut(nodes, one, random), before, millis(2_000, 20_000, random));
      case DISK ->
          new FaultPlan(
              new FillDisk(one, random.nextBoolean()), before, millis(3_000, 9_000, random));
      case SLOW -> new FaultPlan(slow(nodes, one, random), before, millis(3_500, 8_000, random));
      case AWAY ->
          new FaultPlan(
              new Fault.LongAbsence(one, random.nextBoolean(), random.nextLong()),
              before,
              millis(15_000, 25_000, random));
      case FLIP ->
          new FaultPlan(
              new Fault.FlipBits(one, random.nextLong()), before, millis(500, 3_000, random));
      case LOSE ->
          new FaultPlan(
              new Fault.LoseVolume(one, random.nextLong()), before, millis(500, 3_000, random));
      case POWER ->
          new FaultPlan(
              new Fault.PowerCut(
                  random.nextBoolean() ? nodes : one, random.nextBoolean(), random.nextLong()),
              before,
              millis(100, 2_000, random));
      case SPLIT -> throw new IllegalArgumentException("a split has a plan of its own");
      case RESTART -> new FaultPlan(new Kill(nodes), before, millis(100, 2_000, random));
    };
  }

  private static Fault cut(List<Integer> nodes, List<Integer> one, Random random) {
    boolean forgets = random.nextBoolean();
    if (nodes.size() > 2 && random.nextInt(4) == 0) {
      List<Integer> two = new ArrayList<>(nodes);
      Collections.shuffle(two, random);
      return new CutPair(List.copyOf(two.subList(0, 2)), forgets);
    }
    return new Isolate(one, random.nextInt(4) != 0, forgets);
  }

  private static Fault slow(List<Integer> nodes, List<Integer> one, Random random) {
    if (nodes.size() == 3 && random.nextBoolean()) {
      List<Integer> three = new ArrayList<>(nodes);
      Collections.shuffle(three, random);
      return new LoseLeader(List.copyOf(three));
    }
    return new SlowDisk(one, millis(300, 6_000, random));
  }

  private static Duration millis(int least, int most, Random random) {
    return Duration.ofMillis(least + random.nextInt(most - least));
  }
}
