package dev.staffetta.nemesis.relay;

import java.time.Duration;

/**
 * The parameters of a relay run.
 *
 * @param messages how many are submitted, evenly over the run
 * @param destinations the number of domains, each with its own server
 * @param kills the number of node kills
 * @param killEvery the interval between kills
 * @param away the length of a destination's outage
 * @param forgetEvery omits every Nth received message, to test the checker; 0 omits none
 * @param holdsSenders whether senders are held and released meanwhile
 */
public record RelayPlan(
    int nodes,
    int messages,
    int destinations,
    int kills,
    Duration killEvery,
    Duration away,
    int forgetEvery,
    boolean holdsSenders,
    long seed) {
  /** About three messages a second, beside other load. */
  public static RelayPlan light(int nodes, long seed) {
    return new RelayPlan(
        nodes, 150, 18, 2, Duration.ofSeconds(20), Duration.ofSeconds(8), 0, false, seed);
  }

  /** How long messages are submitted. */
  Duration lasts() {
    return killEvery.multipliedBy(kills).plus(killEvery.dividedBy(2));
  }
}
