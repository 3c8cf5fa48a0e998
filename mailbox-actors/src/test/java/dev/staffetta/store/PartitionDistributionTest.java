package dev.staffetta.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.config.StoreSettings;
import dev.staffetta.store.keys.PartitionHash;
import java.util.Arrays;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How evenly accounts spread over the nodes. */
class PartitionDistributionTest {
  private static final int DOMAINS = 1_000;
  private static final int ACCOUNTS = 20;

  @ParameterizedTest
  @CsvSource({
    "1, user%d@domain%d.example",
    "3, user%d@domain%d.example",
    "1, u%02d@d%04d.test",
    "3, u%02d@d%04d.test"
  })
  void theDefaultIsEvenOverOneAndThreeNodes(int nodes, String pattern) {
    assertThat(mostOverMean(StoreSettings.DEFAULT_PARTITIONS, nodes, pattern))
        .isLessThanOrEqualTo(1.15);
  }

  @ParameterizedTest
  @CsvSource({
    "1, user%d@domain%d.example",
    "2, user%d@domain%d.example",
    "3, user%d@domain%d.example",
    "5, user%d@domain%d.example",
    "1, u%02d@d%04d.test",
    "2, u%02d@d%04d.test",
    "3, u%02d@d%04d.test",
    "5, u%02d@d%04d.test"
  })
  void ninePartitionsAreEvenOverMostSmallClusters(int nodes, String pattern) {
    assertThat(mostOverMean(9, nodes, pattern)).isLessThanOrEqualTo(1.15);
  }

  /** Nine partitions do not divide evenly among four nodes. */
  @ParameterizedTest
  @CsvSource({
    "1, user%d@domain%d.example",
    "2, user%d@domain%d.example",
    "3, user%d@domain%d.example",
    "4, user%d@domain%d.example",
    "5, user%d@domain%d.example",
    "4, u%02d@d%04d.test"
  })
  void fifteenPartitionsAreEvenOverAnyNumberOfNodes(int nodes, String pattern) {
    assertThat(mostOverMean(15, nodes, pattern)).isLessThanOrEqualTo(1.15);
  }

  private static double mostOverMean(int partitions, int nodes, String pattern) {
    long[] accounts = new long[partitions];
    for (int domain = 0; domain < DOMAINS; domain++) {
      for (int account = 0; account < ACCOUNTS; account++) {
        accounts[PartitionHash.of(pattern.formatted(account, domain), partitions)]++;
      }
    }
    // Leader counts differ by at most one; at worst one node leads the fullest partitions.
    Arrays.sort(accounts);
    int led = (partitions + nodes - 1) / nodes;
    long most = Arrays.stream(accounts).skip(partitions - led).sum();
    double mean = (double) DOMAINS * ACCOUNTS / nodes;
    return most / mean;
  }
}
