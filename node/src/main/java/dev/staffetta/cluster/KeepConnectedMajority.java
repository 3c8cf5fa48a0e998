package dev.staffetta.cluster;

import com.google.common.collect.Sets;
import dev.staffetta.sharding.NodeNames;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.Reachability;
import org.apache.pekko.cluster.UniqueAddress;
import org.apache.pekko.cluster.sbr.DowningStrategy;
import org.apache.pekko.cluster.sbr.KeepMajority;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.Option;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Pekko's keep-majority strategy, except for a broken link between two nodes that both reach the
 * rest. Pekko would mark both down; this marks down one. Nodes with the same view pick the same. So
 * an unhealthy node that suspects all others costs only itself, even if further nodes are dead,
 * provided that a majority remains.
 *
 * <p>A joining node is busy and easily misses heartbeats. If only joining nodes suspect a member,
 * those of them that are not suspects themselves are marked down first, and join again. The next
 * decision ignores their suspicions.
 */
final class KeepConnectedMajority extends DowningStrategy {
  private static final Logger LOG = LoggerFactory.getLogger(KeepConnectedMajority.class);

  private final UniqueAddress self;

  /**
   * The nodes that were suspected at the previous decision, ignoring the observers that it marked
   * down. Used only by the resolver's actor.
   */
  private Set<UniqueAddress> previousSuspects = Set.of();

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
    Set<UniqueAddress> down = chooseNodesToDown(decision);
    previousSuspects =
        suspicions()
            .filter(record -> !down.contains(record.observer()))
            .map(Reachability.Record::subject)
            .collect(Collectors.toSet());
    return CollectionConverters.asScala(down).toSet();
  }

  private Set<UniqueAddress> chooseNodesToDown(Decision decision) {
    if (decision.equals(DownSelfQuarantinedByRemote$.MODULE$)) {
      return report(
          CollectionConverters.asJava(keepMajority().nodesToDown(decision)),
          "another member no longer accepts its messages");
    }
    boolean hasNewSuspect =
        suspicions().anyMatch(record -> !previousSuspects.contains(record.subject()));
    Set<UniqueAddress> downObservers = observersThatAreDown();
    if (hasNewSuspect && !downObservers.isEmpty()) {
      // Pekko does not wait 'stable-after' for a new suspicion that a down member had before.
      // Marking that member down again changes nothing, but restarts the wait.
      return downObservers;
    }
    Set<UniqueAddress> joining = joiningNodesWithUnconfirmedSuspicions();
    if (!joining.isEmpty()) {
      return report(joining, "only joining nodes miss a member: " + describeSuspicions());
    }
    String cause = decision.equals(DownReachable$.MODULE$) ? "this side has no majority: " : "";
    return report(nodesOutsideConnectedMajority(decision), cause + describeSuspicions());
  }

  private Set<UniqueAddress> report(Set<UniqueAddress> down, String reason) {
    if (!down.isEmpty()) {
      LOG.warn("Marking {} down, because {}", names(down), reason);
    }
    return down;
  }

  private Set<UniqueAddress> observersThatAreDown() {
    return Sets.difference(
        CollectionConverters.asJava(reachability().allObservers()), addresses(membersNotDown()));
  }

  /**
   * Leaves out a joining node that is unreachable itself, because it may count for the majority on
   * the other side of a network partition.
   */
  private Set<UniqueAddress> joiningNodesWithUnconfirmedSuspicions() {
    Set<UniqueAddress> joining = addresses(CollectionConverters.asJava(joining()).stream());
    return suspicions()
        .filter(record -> !joining.contains(record.subject()))
        .filter(record -> joining.containsAll(observersOf(record.subject())))
        .map(Reachability.Record::observer)
        .filter(observer -> observersOf(observer).isEmpty())
        .collect(Collectors.toSet());
  }

  private Set<UniqueAddress> nodesOutsideConnectedMajority(Decision decision) {
    KeepMajority keepMajority = keepMajority();
    if (decision.isIndirectlyConnected()) {
      Set<Set<UniqueAddress>> brokenLinks =
          suspicions()
              .map(record -> Set.of(record.observer(), record.subject()))
              .collect(Collectors.toSet());
      List<UniqueAddress> youngestFirst =
          membersNotDown()
              .sorted(Member.ageOrdering().reversed())
              .map(Member::uniqueAddress)
              .toList();
      Set<UniqueAddress> chosen = ends(brokenLinks, youngestFirst);
      // Nodes that no longer gossip may be across a network partition, so only a majority drops
      // them.
      if (keepMajority.unreachableButNotIndirectlyConnected().isEmpty() || leavesMajority(chosen)) {
        return chosen;
      }
    }
    return CollectionConverters.asJava(keepMajority.nodesToDown(decision));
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

  /**
   * Pekko's class is final, so it gets a copy of this view, without the members that are down and
   * their suspicions.
   */
  private KeepMajority keepMajority() {
    KeepMajority copy = new KeepMajority(selfDc(), role(), self);
    for (Member member : membersNotDown().toList()) {
      copy.add(member);
      if (unreachable(member) && !observersOf(member.uniqueAddress()).isEmpty()) {
        copy.addUnreachable(member);
      }
    }
    // This keeps only the records between members of the copy.
    copy.setReachability(reachability());
    copy.setSeenBy(seenBy());
    return copy;
  }

  private String describeSuspicions() {
    return suspicions()
        .map(Reachability.Record::subject)
        .distinct()
        .map(node -> names(Set.of(node)) + " is unreachable from " + names(observersOf(node)))
        .collect(Collectors.joining("; "));
  }

  private String names(Set<UniqueAddress> nodes) {
    return membersNotDown()
        .filter(member -> nodes.contains(member.uniqueAddress()))
        .map(NodeNames::of)
        .collect(Collectors.joining(", "));
  }

  private Set<UniqueAddress> observersOf(UniqueAddress suspect) {
    return suspicions()
        .filter(record -> record.subject().equals(suspect))
        .map(Reachability.Record::observer)
        .collect(Collectors.toSet());
  }

  /** Leaves out a member that is down, whose records stay in the gossip until it is removed. */
  private Stream<Reachability.Record> suspicions() {
    Set<UniqueAddress> counted = addresses(membersNotDown());
    return CollectionConverters.asJava(reachability().records()).stream()
        .filter(
            record -> counted.contains(record.observer()) && counted.contains(record.subject()));
  }

  private Stream<Member> membersNotDown() {
    return CollectionConverters.asJava(allMembersInDC()).stream()
        .filter(member -> !member.status().equals(MemberStatus.down()));
  }

  private static Set<UniqueAddress> addresses(Stream<Member> members) {
    return members.map(Member::uniqueAddress).collect(Collectors.toSet());
  }
}
