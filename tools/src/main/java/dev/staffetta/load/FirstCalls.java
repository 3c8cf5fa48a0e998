package dev.staffetta.load;

import java.util.ArrayList;
import java.util.List;

/** The first three times that clients do something, without a warm-up. */
interface FirstCalls extends Procedure {
  /** Runs just before the server's turn; not measured. */
  default void beforeTurn(ComparedServer server) throws Exception {}

  /** Returns {@link #ROUNDS} rounds, the very first one first. */
  List<Round> run(ComparedServer server) throws Exception;

  @Override
  default List<List<Round>> measure(ComparedServers servers, Timing timing) throws Exception {
    List<List<Round>> rounds = new ArrayList<>();
    for (ComparedServer server : servers.all()) {
      beforeTurn(server);
      servers.settle(timing.maxSettle());
      rounds.add(run(server));
    }
    return rounds;
  }
}
