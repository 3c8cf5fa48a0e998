package dev.staffetta.store.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.store.replica.LogRetentionPolicy.Budget;
import dev.staffetta.store.replica.LogRetentionPolicy.Claim;
import dev.staffetta.store.replica.LogRetentionPolicy.Segment;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class LogRetentionPolicyTest {
  /** Entries 0 to 999 in ten segments of 10 bytes. */
  private static final List<Segment> LOG =
      LongStream.range(0, 10).mapToObj(i -> new Segment(100 * i, 100 * i + 99, 10)).toList();

  private static final LogRetentionPolicy POLICY =
      new LogRetentionPolicy(new Budget(30, 10_000), new Budget(60, 10_000));

  @Test
  void withoutOtherReplicasAllSyncedEntriesArePurged() {
    assertThat(POLICY.purgeIndex(850, LOG, List.of())).isEqualTo(850);
  }

  @Test
  void theSlowestReplicaKeepsItsLastEntryAndAllAfterIt() {
    assertThat(POLICY.purgeIndex(999, LOG, List.of(new Claim(999, true), new Claim(799, false))))
        .isEqualTo(798);
  }

  @Test
  void unsyncedEntriesAreNeverPurged() {
    assertThat(POLICY.purgeIndex(250, LOG, List.of(new Claim(999, true)))).isEqualTo(250);
    assertThat(
            new LogRetentionPolicy(Budget.NONE, Budget.NONE)
                .purgeIndex(250, LOG, List.of(new Claim(-1, true))))
        .isEqualTo(199);
  }

  @Test
  void lessLogIsRetainedForAnAbsentReplicaThanForOneCatchingUp() {
    assertThat(POLICY.purgeIndex(999, LOG, List.of(new Claim(5, false)))).isEqualTo(699);
    assertThat(POLICY.purgeIndex(999, LOG, List.of(new Claim(5, true)))).isEqualTo(399);
    assertThat(POLICY.purgeIndex(999, LOG, List.of(new Claim(5, false), new Claim(550, true))))
        .isEqualTo(549);
  }

  @Test
  void theNumberOfEntriesIsLimitedToo() {
    Budget few = new Budget(1_000, 250);
    assertThat(new LogRetentionPolicy(few, few).purgeIndex(999, LOG, List.of(new Claim(5, true))))
        .isEqualTo(799);
  }
}
