package dev.staffetta.load;

import java.time.Duration;
import java.util.List;

/** What clients do with a mail server repeatedly. After a warm-up, the servers take turns. */
interface Workload extends Procedure {
  /** Runs for about this long, and finishes what it began. */
  Round run(ComparedServer server, Duration duration) throws Exception;

  @Override
  default List<List<Round>> measure(ComparedServers servers, Timing timing) throws Exception {
    if (!timing.warmUp().isZero()) {
      for (ComparedServer server : servers.all()) {
        run(server, server.warmUp(timing.warmUp()));
      }
    }
    return servers.alternate(timing, (server, round) -> run(server, timing.round()));
  }
}
