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
 * rest. Pekko would mark both down; this marks down one. So a sick node that suspects all others
 * costs only itself, even if another node is dead at the same time.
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
    Set<UniqueAddress> silent = CollectionConverters.asJava(unreachableButNotIndirectlyConnected());
    // Silent nodes go first, and the oldest last, because it runs the shard coordinators.
    List<UniqueAddress> candidates =
        CollectionConverters.asJava(allMembersInDC()).stream()
            .sorted(
                Comparator.comparing((Member member) -> !silent.contains(member.uniqueAddress()))
                    .thenComparing(Member.ageOrdering().reversed()))
            .map(Member::uniqueAddress)
            .toList();
    Set<UniqueAddress> chosen = ends(brokenLinks, candidates);
    // Silent nodes may be the other side of a network partition, which only a majority may drop.
    return silent.isEmpty() || leavesMajority(chosen)
        ? CollectionConverters.asScala(chosen).toSet()
        : keepMajority().nodesToDown(decision);
  }

  private boolean leavesMajority(Set<UniqueAddress> down) {
    Set<Member> members = CollectionConverters.asJava(members());
    return 2 * members.stream().filter(member -> !down.contains(member.uniqueAddress())).count()
        > members.size();
  }

  /**
   * Picks a small set of nodes whose removal leaves no broken link. The node with the most broken
   * links goes first, and among equals the earlier candidate.
   */
  static <N> Set<N> ends(Set<Set<N>> brokenLinks, List<N> candidates) {
    List<Set<N>> remainingLinks = new ArrayList<>(brokenLinks);
    remainingLinks.removeIf(link -> !candidates.containsAll(link));
    Set<N> chosen = new HashSet<>();
    while (!remainingLinks.isEmpty()) {
      N worst =
          candidates.stream()
              .max(
                  Comparator.comparingLong(
                          (N node) ->
                              remainingLinks.stream().filter(link -> link.contains(node)).count())
                      .thenComparingInt(node -> -candidates.indexOf(node)))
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
