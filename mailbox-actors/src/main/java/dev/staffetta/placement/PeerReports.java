package dev.staffetta.placement;

import dev.staffetta.async.Stages;
import dev.staffetta.membership.ClusterMembership;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.Address;
import org.apache.pekko.cluster.Member;

/**
 * The current reports of a few other nodes, against which this one compares its clock and its disk.
 *
 * @param ask requests one node's report; empty if it did not respond
 */
record PeerReports(
    ClusterMembership membership,
    Function<Address, CompletionStage<Optional<NodeStatusReport>>> ask) {
  private static final int MAX_NODES = 4;

  /** After a longer wait, this process was paused and the reports are out of date. */
  private static final Duration MAX_ROUND_TRIP = Duration.ofSeconds(10);

  /** Asks reachable nodes, chosen at random. Never fails. */
  CompletionStage<List<NodeStatusReport>> sample() {
    long startNanos = System.nanoTime();
    return Stages.map(someOtherNodes(), ask)
        .thenApply(
            reports ->
                System.nanoTime() - startNanos < MAX_ROUND_TRIP.toNanos()
                    ? reports.stream().flatMap(Optional::stream).toList()
                    : List.of());
  }

  private List<Address> someOtherNodes() {
    List<Address> others = new ArrayList<>();
    for (Member member : membership.state().getMembers()) {
      others.add(member.address());
    }
    others.remove(membership.current().address());
    membership.state().getUnreachable().forEach(member -> others.remove(member.address()));
    Collections.shuffle(others);
    return others.subList(0, Math.min(MAX_NODES, others.size()));
  }
}
