package dev.staffetta.nemesis;

import dev.staffetta.nemesis.fault.FaultKind;
import dev.staffetta.nemesis.fault.SplitStep;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;

/** What goes wrong during one split of a partition. */
sealed interface SplitFault {
  /** The faults that can be injected at a step of a split. */
  List<FaultKind> KINDS = List.of(FaultKind.KILL, FaultKind.STOP, FaultKind.CUT, FaultKind.POWER);

  /** The fault's name in {@code --steps}. */
  String word();

  /** Nothing: the pause of writes is measured, and no session may end. */
  record None() implements SplitFault {
    @Override
    public String word() {
      return "none";
    }
  }

  /**
   * The leader applies the entry late and the others later, so that writes of the old epoch queue
   * behind it.
   */
  record Slow() implements SplitFault {
    @Override
    public String word() {
      return "slow";
    }
  }

  /**
   * A node is held at a step and gets a fault there. A power cut hits all nodes.
   *
   * @param onLeader whether it is the parent's leader, for a step that every replica takes
   */
  record AtStep(SplitStep step, FaultKind kind, boolean onLeader) implements SplitFault {
    @Override
    public String word() {
      return step.name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * A follower is killed just before the entry is proposed, and returns after the split.
   *
   * @param isTruncated whether the parent's log no longer has the entry by then
   */
  record Missed(boolean isTruncated) implements SplitFault {
    @Override
    public String word() {
      return "missed";
    }
  }

  /**
   * A node is killed, and loses its replica of the parent.
   *
   * @param step where: before it has the child, or when it has
   */
  record Rebuilt(SplitStep step) implements SplitFault {
    @Override
    public String word() {
      return "rebuilt";
    }
  }

  /** Each step with each of these kinds, and the other cases, between two undisturbed splits. */
  static List<SplitFault> all(List<FaultKind> kinds, Random random) {
    List<SplitFault> all = new ArrayList<>(List.of(new None(), new Slow()));
    for (SplitStep step : SplitStep.values()) {
      boolean onLeader = random.nextBoolean();
      for (FaultKind kind : KINDS) {
        if (kinds.contains(kind) && (kind != FaultKind.POWER || step.isOnEveryReplica())) {
          all.add(new AtStep(step, kind, onLeader));
          onLeader = !onLeader;
        }
      }
    }
    all.addAll(
        List.of(
            new Missed(false),
            new Missed(true),
            new Rebuilt(SplitStep.APPLY),
            new Rebuilt(SplitStep.FIRST_ELECTION),
            new None()));
    return all;
  }

  /** A random fault that a cluster of this size survives. */
  static SplitFault random(int nodes, Random random) {
    List<SplitFault> possible =
        all(KINDS, random).stream().filter(fault -> fault.isPossibleWith(nodes)).toList();
    return possible.get(random.nextInt(possible.size()));
  }

  /** With fewer than three nodes, the quorum needs every replica. */
  default boolean isPossibleWith(int nodes) {
    return nodes >= 3 || !(this instanceof Missed || this instanceof Rebuilt);
  }
}
