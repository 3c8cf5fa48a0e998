package dev.staffetta.nemesis;

import java.util.List;
import java.util.stream.IntStream;

/** The kinds of work that {@link DoubleFaultScenario} interrupts. */
enum Recovery {
  ELECTION,
  /** A damaged replica is rebuilt from a peer. */
  REFILL,
  SPLIT,
  SNAPSHOT,
  ROTATION,
  RESTORE,
  ERASURE;

  /** A seed's recoveries: each seed continues in this list where the one before it has ended. */
  static List<Recovery> ofSeed(long seed, int rounds, List<Recovery> choice) {
    int first = Math.floorMod(seed, choice.size()) * rounds;
    return IntStream.range(first, first + rounds)
        .mapToObj(position -> choice.get(position % choice.size()))
        .toList();
  }
}
