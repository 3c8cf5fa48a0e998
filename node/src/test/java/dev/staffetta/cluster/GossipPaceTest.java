package dev.staffetta.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.pekko.cluster.MemberStatus;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GossipPaceTest {
  private final GossipPace pace = new GossipPace();
  private MemberStatus firstStatus = MemberStatus.joining();

  @ParameterizedTest
  @CsvSource({"1, 100", "5, 100", "6, 50", "12, 25", "30, 20"})
  void onlyALargeClusterSlowsDownWhileItWaitsForANode(int members, int expected) {
    assertThat(dueOf(5, members, false)).isEqualTo(5);
    assertThat(dueOf(100, members, false)).isEqualTo(expected);
  }

  @Test
  void aFailureSpreadsAtTheFullRateAlsoDuringASlowJoin() {
    dueOf(100, 30, false);

    assertThat(dueOf(100, 30, true)).isEqualTo(100);
  }

  @Test
  void theNextChangeStartsAtTheFullRate() {
    dueOf(100, 30, false);

    pace.reset();

    assertThat(dueOf(5, 30, false)).isEqualTo(5);
  }

  @Test
  void eachStepOfAJoinStartsAtTheFullRate() {
    dueOf(100, 30, false);

    firstStatus = MemberStatus.up();

    assertThat(dueOf(5, 30, false)).isEqualTo(5);
  }

  @Test
  void aDepartureSpreadsAtTheFullRate() {
    firstStatus = MemberStatus.leaving();

    assertThat(dueOf(100, 30, false)).isEqualTo(100);
  }

  private long dueOf(int ticks, int members, boolean hasUnreachable) {
    List<MemberStatus> statuses = new ArrayList<>(Collections.nCopies(members, MemberStatus.up()));
    statuses.set(0, firstStatus);
    return IntStream.range(0, ticks).filter(tick -> pace.isDue(statuses, hasUnreachable)).count();
  }
}
