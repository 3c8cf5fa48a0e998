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
  private static final scala.collection.immutable.Set<String> ROLES =
      CollectionConverters.asScala(Set.of("dc-default")).toSet();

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

  /** Each new suspicion is new gossip, which the suspected node may not have seen yet. */
  @Test
  void aJoiningNodeThatSuspectsHealthyOnesCostsOnlyItself() {
    assertThat(markedDown(MemberStatus.joining(), "ae", "eb")).containsExactly("e");
    assertThat(markedDown(MemberStatus.joining(), "ae", "eb", "ec", "ed")).containsExactly("e");
  }

  @Test
  void aJoiningNodeThatSuspectsHealthyOnesDoesNotCostTheMajorityBesideDeadOnes() {
    String[] suspicions = {"ea", "ac", "bc", "ec", "ad", "bd", "ed"};

    assertThat(markedDown(MemberStatus.joining(), "abe", suspicions)).containsExactly("e");
    assertThat(markedDown(MemberStatus.down(), "ab", suspicions))
        .containsExactlyInAnyOrder("c", "d");
  }

  @Test
  void aJoiningNodeThatSuspectsOnlyADeadOneStays() {
    assertThat(markedDown(MemberStatus.joining(), "abce", "ed", "ad", "bd", "cd"))
        .containsExactly("d");
  }

  @Test
  void aJoiningNodeThatSuspectsAHealthyOneAndThenHangsCostsOnlyItself() {
    assertThat(markedDown(MemberStatus.joining(), "a", "eb", "ae", "ce")).containsExactly("e");
  }

  /** Its suspicions stay in the gossip until it is removed. */
  @Test
  void theSuspicionsOfANodeThatIsAlreadyDownCostNothing() {
    assertThat(markedDown(MemberStatus.down(), "ac", "eb")).isEmpty();
    assertThat(markedDown(MemberStatus.down(), "a", "eb", "ec", "ed")).isEmpty();
    assertThat(markedDown(MemberStatus.down(), "ac", "eb", "ad", "cd")).containsExactly("d");
  }

  @Test
  void aSuspicionThatADownNodeHadBeforeMustStillLastUntilTheNextDecision() {
    KeepConnectedMajority strategy = view(MemberStatus.joining(), "ae", "eb");
    assertThat(decide(strategy)).containsExactly("e");

    update(strategy, MemberStatus.down(), "a", "eb", "ab");
    assertThat(decide(strategy)).containsExactly("e");
    assertThat(decide(strategy)).containsExactly("b");
  }

  @Test
  void aDeadNodeIsMarkedDownAtTheDecisionAfterTheJoiningNodeThatSuspectedOthers() {
    String[] suspicions = {"ea", "eb", "ad", "bd", "cd"};
    KeepConnectedMajority strategy = view(MemberStatus.joining(), "abce", suspicions);
    assertThat(decide(strategy)).containsExactly("e");

    update(strategy, MemberStatus.down(), "abc", suspicions);
    assertThat(decide(strategy)).containsExactly("d");
  }

  @Test
  void ofTwoJoiningNodesTheOneThatSuspectsAMemberIsMarkedDown() {
    KeepConnectedMajority strategy = view(MemberStatus.joining(), "ae", "db", "ed");
    strategy.add(new Member(address("d", 0), 4, MemberStatus.joining(), ROLES, Version.Zero()));

    assertThat(decide(strategy)).containsExactly("d");
  }

  @Test
  void aMinorityWithAJoiningNodeMarksItselfDown() {
    assertThat(markedDown(MemberStatus.joining(), "ae", "ab", "ac", "ad", "eb", "ec", "ed"))
        .containsExactlyInAnyOrder("a", "e");
  }

  private static Set<String> markedDown(String gossiping, String... suspicions) {
    return markedDown(MemberStatus.up(), gossiping, suspicions);
  }

  /** The decision once the suspicions have lasted from one decision to the next. */
  private static Set<String> markedDown(
      MemberStatus ofYoungest, String gossiping, String... suspicions) {
    KeepConnectedMajority strategy = view(ofYoungest, gossiping, suspicions);
    decide(strategy);
    return decide(strategy);
  }

  /**
   * One node's view of a cluster of five.
   *
   * @param gossiping the nodes that have seen the latest gossip; the first of them decides
   * @param suspicions each an observer, and the node that it finds unreachable
   */
  private static KeepConnectedMajority view(
      MemberStatus ofYoungest, String gossiping, String... suspicions) {
    KeepConnectedMajority strategy = new KeepConnectedMajority("default", address(gossiping, 0));
    update(strategy, ofYoungest, gossiping, suspicions);
    return strategy;
  }

  private static void update(
      KeepConnectedMajority strategy,
      MemberStatus ofYoungest,
      String gossiping,
      String... suspicions) {
    YOUNGEST_FIRST.forEach(node -> strategy.add(member(address(node, 0), ofYoungest)));
    if (ofYoungest.equals(MemberStatus.down())) {
      // Pekko's resolver counts such a member as unreachable.
      strategy.addUnreachable(member(address("e", 0), ofYoungest));
    }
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
  }

  private static Set<String> decide(KeepConnectedMajority strategy) {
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
        ROLES,
        Version.Zero());
  }

  private static Set<String> ends(Set<Set<String>> brokenLinks) {
    return KeepConnectedMajority.ends(brokenLinks, YOUNGEST_FIRST);
  }
}
