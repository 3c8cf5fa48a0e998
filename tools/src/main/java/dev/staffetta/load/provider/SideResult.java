package dev.staffetta.load.provider;

import java.util.List;
import java.util.OptionalDouble;

/**
 * What was measured on one side.
 *
 * @param rounds the same requests as in the other sides' rounds
 * @param highestRate the highest that held; empty if none did, or without a search
 * @param hashMillis CPU time of one password hash
 * @param idleMillisPerSecond CPU time without requests, apart from the JIT compilers
 */
record SideResult(
    List<Step> rounds, OptionalDouble highestRate, double hashMillis, double idleMillisPerSecond) {

  /** All rounds as one step. */
  Step total() {
    return rounds.stream().reduce(Step::plus).orElseThrow();
  }

  /** The share of an account's hour in the CPU time that the side uses even without requests. */
  double idleMillis() {
    return idleMillisPerSecond * BusyHour.REQUESTS_PER_ACCOUNT / total().rate();
  }

  /** The CPU time of one more account's hour, which depends little on the rate. */
  double marginalMillis() {
    Step all = total();
    return all.perAccountHour((double) all.usage().cpuMillisWithoutCompilers()) - idleMillis();
  }
}
