package dev.staffetta.load;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The servers of a comparison. All run all the time and take turns, so that the machine's other
 * load affects them alike.
 *
 * @param all the first is compared with each of the others
 */
record ComparedServers(List<ComparedServer> all) {
  private static final Duration SAMPLE = Duration.ofMillis(250);

  /** The servers count as idle below this total share of one core. */
  private static final double IDLE_SHARE = 0.4;

  interface Turn {
    Round run(ComparedServer server, int round) throws Exception;
  }

  /** Gives each server a turn in each round, and returns the rounds of each server. */
  List<List<Round>> alternate(Procedure.Timing timing, Turn turn) throws Exception {
    List<List<Round>> rounds = all.stream().<List<Round>>map(server -> new ArrayList<>()).toList();
    for (int round = 0; round < timing.rounds(); round++) {
      for (int i = 0; i < all.size(); i++) {
        settle(timing.maxSettle());
        rounds.get(i).add(turn.run(all.get(i), round));
      }
    }
    return rounds;
  }

  /** Waits until all are idle, so that one's compiling or compacting does not slow the next. */
  void settle(Duration limit) throws IOException, InterruptedException {
    for (long left = limit.dividedBy(SAMPLE); left > 0; left--) {
      long before = cpuMillis();
      Thread.sleep(SAMPLE.toMillis());
      if (cpuMillis() - before < IDLE_SHARE * SAMPLE.toMillis()) {
        return;
      }
    }
  }

  private long cpuMillis() throws IOException {
    long sum = 0;
    for (ComparedServer server : all) {
      sum += server.cpuMillis();
    }
    return sum;
  }
}
