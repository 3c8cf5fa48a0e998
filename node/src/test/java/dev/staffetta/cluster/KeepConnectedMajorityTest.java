package dev.staffetta.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.pekko.actor.Address;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.Reachability;
import org.apache.pekko.cluster.UniqueAddress;
import org.apache.pekko.util.Version;
import org.junit.jupiter.api.Test;
import scala.jdk.javaapi.CollectionConverters;

class KeepConnectedMajorityTest {
  private static final List<String> YOUNGEST_FIRST = List.of("e", "d", "c", "b", "a");

  @Test
  void theYoungerNodeOfABrokenLinkIsMarkedDown() {
    assertThat(ends(Set.of(Set.of("a", "c")))).containsExactly("c");
  }

  @Test
  void onlyTheNodeWithSeveralBrokenLinksIsMarkedDownEvenIfItIsTheOldest() {
    assertThat(ends(Set.of(Set.of("a", "c"), Set.of("a", "e")))).containsExactly("a");
  }

  @Test
  void twoSeparateLinksCostOneNodeEach() {
    assertThat(ends(Set.of(Set.of("a", "b"), Set.of("c", "d"))))
        .containsExactlyInAnyOrder("b", "d");
  }

  @Test
  void aLinkToAFormerMemberCostsNothing() {
    assertThat(ends(Set.of(Set.of("a", "removed")))).isEmpty();
  }

  @Test
  void aNodeThatSuspectsAllOthersCostsOnlyItselfAlthoughOneOfThemIsSlow() {
    assertThat(markedDown("abcd", "ba", "bc", "bd", "be")).containsExactly("b");
  }

  @Test
  void aNodeThatSuspectsAllOthersAndADeadNodeCostOnlyThemselves() {
    assertThat(markedDown("abcd", "ba", "bc", "bd", "be", "ae", "ce", "de"))
        .containsExactlyInAnyOrder("b", "e");
  }

  @Test
  void aBrokenLinkAndADeadNodeCostOneNodeEach() {
    assertThat(markedDown("bcde", "bc", "cb", "ba", "ca", "da", "ea"))
        .containsExactlyInAnyOrder("a", "c");
  }

  @Test
  void aMinorityWithABrokenLinkMarksItselfDown() {
    assertThat(markedDown("ab", "ab", "ac", "ad", "ae", "bc", "bd", "be"))
        .containsExactlyInAnyOrder("a", "b");
  }

  @Test
  void whereNoMajorityWouldRemainPekkoDecides() {
    assertThat(markedDown("cab", "ab", "ad", "bd", "cd", "ae", "be", "ce"))
        .containsExactlyInAnyOrder("a", "b", "d", "e");
  }

  /** The other side may already count such a member differently, and keep itself too. */
  @Test
  void aJoiningOrLeavingMemberDoesNotCompleteTheMajority() {
    for (MemberStatus status : List.of(MemberStatus.joining(), MemberStatus.leaving())) {
      assertThat(markedDown(status, "bcde", "bc", "cb", "ba", "ca", "da", "ea"))
          .as("with a member that is %s", status)
          .contains("b", "c");
    }
  }

  private static Set<String> markedDown(String gossiping, String... suspicions) {
    return markedDown(MemberStatus.up(), gossiping, suspicions);
  }

  /**
   * The decision in a cluster of five.
   *
   * @param gossiping the nodes that have seen the latest gossip; the first of them decides
   * @param suspicions each an observer, and the node that it finds unreachable
   */
  private static Set<String> markedDown(
      MemberStatus ofYoungest, String gossiping, String... suspicions) {
    KeepConnectedMajority strategy = new KeepConnectedMajority("default", address(gossiping, 0));
    YOUNGEST_FIRST.forEach(node -> strategy.add(member(address(node, 0), ofYoungest)));
    Reachability reachability = Reachability.empty();
    for (String suspicion : suspicions) {
      reachability = reachability.unreachable(address(suspicion, 0), address(suspicion, 1));
      if (suspicion.charAt(1) != gossiping.charAt(0)) {
        strategy.addUnreachable(member(address(suspicion, 1), ofYoungest));
      }
    }
    strategy.setReachability(reachability);
    List<Address> seenBy =
        YOUNGEST_FIRST.stream()
            .filter(gossiping::contains)
            .map(node -> address(node, 0).address())
            .toList();
    strategy.setSeenBy(CollectionConverters.asScala(seenBy).toSet());
    return CollectionConverters.asJava(strategy.nodesToDown(strategy.decide())).stream()
        .map(node -> node.address().getHost().orElseThrow())
        .collect(Collectors.toSet());
  }

  private static UniqueAddress address(String nodes, int position) {
    String host = nodes.substring(position, position + 1);
    return new UniqueAddress(new Address("pekko", "staffetta", host, 1), 1L);
  }

  private static Member member(UniqueAddress node, MemberStatus ofYoungest) {
    int age = YOUNGEST_FIRST.indexOf(node.address().getHost().orElseThrow());
    return new Member(
        node,
        YOUNGEST_FIRST.size() - age,
        age == 0 ? ofYoungest : MemberStatus.up(),
        CollectionConverters.asScala(Set.of("dc-default")).toSet(),
        Version.Zero());
  }

  private static Set<String> ends(Set<Set<String>> brokenLinks) {
    return KeepConnectedMajority.ends(brokenLinks, YOUNGEST_FIRST);
  }
}
