package dev.staffetta.load.aged;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class AgedAccountTest {
  @Test
  void aPopulationHasTheAssumedMedianAndMean() {
    int[] sizes =
        AgedAccount.population(5_000, AgedAccount.MEDIAN_MESSAGES, 1).stream()
            .mapToInt(AgedAccount::size)
            .sorted()
            .toArray();

    assertThat(sizes[2_500]).isBetween(7_800, 8_200);
    assertThat(IntStream.of(sizes).average().orElseThrow()).isBetween(20_000.0, 22_000.0);
    assertThat(sizes[4_999]).isEqualTo(1_000_000);
  }

  @Test
  void anAccountHasFoldersGapsThreadsAndMostlyReadMail() {
    AgedAccount account = AgedAccount.of(10_001, 1);
    List<AgedMessage> inbox = account.inbox().messages();

    assertThat(account.size()).isEqualTo(10_001);
    assertThat(account.folders()).hasSize(26);
    assertThat(inbox).hasSize(6_001).isEqualTo(AgedAccount.of(10_001, 1).inbox().messages());
    assertThat(inbox.get(6_000).uid()).isBetween(8_800L, 9_200L);
    assertThat(inbox.stream().map(AgedMessage::thread).distinct().count())
        .isBetween(3_400L, 3_800L);
    assertThat(inbox.stream().filter(AgedMessage::isSeen).count()).isBetween(5_300L, 5_500L);
  }
}
