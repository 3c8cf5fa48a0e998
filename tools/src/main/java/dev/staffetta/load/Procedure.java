package dev.staffetta.load;

import java.time.Duration;
import java.util.List;

/** How a row of the comparison is measured. */
interface Procedure {
  int ROUNDS = 3;

  /**
   * The schedule of a comparison.
   *
   * @param warmUp how long Staffetta runs a workload before it is measured
   * @param round how long each round takes
   * @param maxSettle how long to wait before a round for the servers' background work
   */
  record Timing(Duration warmUp, Duration round, Duration maxSettle, int rounds) {}

  /** Brings a server to where the row can begin; not measured. Called for all servers at once. */
  default void prepare(ComparedServer server) throws Exception {}

  /** Its accounts, if it needs a server with {@link ColdAccounts#SETTINGS}. */
  default List<String> coldAccounts() {
    return List.of();
  }

  /** Returns the rounds of each server, in the order of the servers. */
  List<List<Round>> measure(ComparedServers servers, Timing timing) throws Exception;
}
