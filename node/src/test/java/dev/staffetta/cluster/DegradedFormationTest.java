package dev.staffetta.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.config.NodeAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Node 2 of five, while partition 0 has no leader. */
class DegradedFormationTest {
  private static final JoinResponse STOPPED = new JoinResponse.Unreachable("it is not up", true);
  private static final JoinResponse CUT_OFF = new JoinResponse.Unreachable("timed out");
  private static final JoinResponse WAITING = outside(true);
  private static final long LATER = DegradedFormation.STABLE_AFTER.toNanos();

  @Test
  void twoNodesFormTheClusterIfTheOthersAreKnownToBeStopped() {
    assertThat(forms(round(STOPPED, WAITING, STOPPED, STOPPED))).isTrue();
    assertThat(forms(round(STOPPED, WAITING, STOPPED, CUT_OFF))).isTrue();
  }

  @Test
  void twoNodesFormNoClusterWhileAsManyUnreachableNodesMayBeRunning() {
    assertThat(forms(round(STOPPED, WAITING, CUT_OFF, CUT_OFF))).isFalse();
    assertThat(forms(round(CUT_OFF, WAITING, CUT_OFF, CUT_OFF))).isFalse();
  }

  @Test
  void onlyTheLowestNodeThatHasSeenAQuorumFormsTheCluster() {
    assertThat(forms(round(WAITING, WAITING, STOPPED, STOPPED))).isFalse();
    assertThat(forms(round(outside(false), WAITING, STOPPED, STOPPED))).isTrue();
  }

  @Test
  void aNodeThatMayBeInAClusterPreventsFormation() {
    JoinResponse unsure = new JoinResponse.RetryLater("other", Optional.of("c"));

    assertThat(forms(round(STOPPED, WAITING, unsure, STOPPED))).isFalse();
  }

  @Test
  void noQuorumSeenALeaderOfPartitionZeroOrASilentLiveNodePreventsFormation() {
    DegradedFormation.Round r = round(STOPPED, WAITING, STOPPED, STOPPED);

    assertThat(
            forms(
                new DegradedFormation.Round(
                    r.self(), r.others(), r.answers(), Set.of(), false, false)))
        .isFalse();
    assertThat(
            forms(
                new DegradedFormation.Round(
                    r.self(), r.others(), r.answers(), Set.of(), true, true)))
        .isFalse();
    assertThat(
            forms(
                new DegradedFormation.Round(
                    r.self(), r.others(), r.answers(), Set.of("silent"), false, true)))
        .isFalse();
  }

  @Test
  void theConditionsMustHoldWithoutInterruption() {
    DegradedFormation formation = new DegradedFormation();
    DegradedFormation.Round eligible = round(STOPPED, WAITING, STOPPED, STOPPED);

    assertThat(formation.shouldForm(eligible, 0)).isFalse();
    assertThat(formation.shouldForm(round(CUT_OFF, WAITING, CUT_OFF, CUT_OFF), 1)).isFalse();
    assertThat(formation.shouldForm(eligible, LATER)).isFalse();
    assertThat(formation.shouldForm(eligible, 2 * LATER)).isTrue();
  }

  @Test
  void ofTwoClustersExactlyOneTakesPrecedence() {
    List<NodeAddress> low = List.of(node(1), node(4));
    List<NodeAddress> high = List.of(node(2), node(3));
    List<NodeAddress> large = List.of(node(2), node(3), node(5));

    assertThat(SplitClusterDetector.takesPrecedence(low, high)).isTrue();
    assertThat(SplitClusterDetector.takesPrecedence(high, low)).isFalse();
    assertThat(SplitClusterDetector.takesPrecedence(large, low)).isTrue();
    assertThat(SplitClusterDetector.takesPrecedence(low, large)).isFalse();
  }

  private static boolean forms(DegradedFormation.Round round) {
    DegradedFormation formation = new DegradedFormation();
    return formation.shouldForm(round, 0) || formation.shouldForm(round, LATER);
  }

  private static DegradedFormation.Round round(
      JoinResponse first, JoinResponse third, JoinResponse fourth, JoinResponse fifth) {
    Map<NodeAddress, JoinResponse> answers =
        Map.of(node(1), first, node(3), third, node(4), fourth, node(5), fifth);
    return new DegradedFormation.Round(
        node(2), answers.keySet(), answers, Set.of("other"), false, true);
  }

  private static JoinResponse outside(boolean hasSeenQuorum) {
    return new JoinResponse.RetryLater("other", Optional.of("c"), true, hasSeenQuorum);
  }

  private static NodeAddress node(int number) {
    return new NodeAddress("node" + number, 7355);
  }
}
