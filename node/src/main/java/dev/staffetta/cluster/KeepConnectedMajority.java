package dev.staffetta.cluster;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.UniqueAddress;
import org.apache.pekko.cluster.sbr.DowningStrategy;
import org.apache.pekko.cluster.sbr.KeepMajority;
import scala.Option;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Pekko's keep-majority strategy, except for a broken link between two nodes that both reach the
 * rest. Pekko would mark both down; this marks down one. Every node that decides picks the same. So
 * a sick node that suspects all others costs only itself, even if further nodes are dead, provided
 * that a majority remains.
 */
final class KeepConnectedMajority extends DowningStrategy {
  private final UniqueAddress self;

  KeepConnectedMajority(String dataCenter, UniqueAddress self) {
    super(dataCenter, self);
    this.self = self;
  }

  @Override
  public Option<String> role() {
    return Option.empty();
  }

  @Override
  public Decision decide() {
    return keepMajority().decide();
  }

  @Override
  public scala.collection.immutable.Set<UniqueAddress> nodesToDown(Decision decision) {
    if (!decision.isIndirectlyConnected()) {
      return keepMajority().nodesToDown(decision);
    }
    Set<Set<UniqueAddress>> brokenLinks =
        CollectionConverters.asJava(reachability().records()).stream()
            .map(record -> Set.of(record.observer(), record.subject()))
            .collect(Collectors.toSet());
    List<UniqueAddress> youngestFirst =
        CollectionConverters.asJava(allMembersInDC()).stream()
            .sorted(Member.ageOrdering().reversed())
            .map(Member::uniqueAddress)
            .toList();
    Set<UniqueAddress> chosen = ends(brokenLinks, youngestFirst);
    // Nodes that no longer gossip may be across a network partition, so only a majority drops them.
    return unreachableButNotIndirectlyConnected().isEmpty() || leavesMajority(chosen)
        ? CollectionConverters.asScala(chosen).toSet()
        : keepMajority().nodesToDown(decision);
  }

  /** Assumes the worst of joining and leaving members, which the other side may see differently. */
  private boolean leavesMajority(Set<UniqueAddress> down) {
    long staying =
        CollectionConverters.asJava(
                members(/* includingPossiblyUp= */ false, /* excludingPossiblyExiting= */ true))
            .stream()
            .filter(member -> !down.contains(member.uniqueAddress()))
            .count();
    return 2 * staying
        > members(/* includingPossiblyUp= */ true, /* excludingPossiblyExiting= */ false).size();
  }

  /**
   * Picks a small set of nodes whose removal leaves no broken link. The node with the most broken
   * links goes first, and among equals the youngest, because the oldest runs the shard
   * coordinators.
   */
  static <N> Set<N> ends(Set<Set<N>> brokenLinks, List<N> youngestFirst) {
    List<Set<N>> remainingLinks = new ArrayList<>(brokenLinks);
    remainingLinks.removeIf(link -> !youngestFirst.containsAll(link));
    Set<N> chosen = new HashSet<>();
    while (!remainingLinks.isEmpty()) {
      N worst =
          youngestFirst.stream()
              .max(
                  Comparator.comparingLong(
                          (N node) ->
                              remainingLinks.stream().filter(link -> link.contains(node)).count())
                      .thenComparingInt(node -> -youngestFirst.indexOf(node)))
              .orElseThrow();
      chosen.add(worst);
      remainingLinks.removeIf(link -> link.contains(worst));
    }
    return chosen;
  }

  /** Pekko's class is final, so it gets a copy of this one's view. */
  private KeepMajority keepMajority() {
    KeepMajority copy = new KeepMajority(selfDc(), role(), self);
    for (Member member : CollectionConverters.asJava(allMembersInDC())) {
      copy.add(member);
      if (unreachable(member)) {
        copy.addUnreachable(member);
      }
    }
    copy.setReachability(reachability());
    copy.setSeenBy(seenBy());
    return copy;
  }
}
