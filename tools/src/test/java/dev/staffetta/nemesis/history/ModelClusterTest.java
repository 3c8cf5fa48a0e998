package dev.staffetta.nemesis.history;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests the checker: it accepts every history of a correct model cluster, and detects each defect.
 * Models are used because the product has no switches for these defects.
 */
class ModelClusterTest {
  private static final int STEPS = 2_000;
  private static final int SEEDS = 12;

  @Test
  void aCorrectClusterHasNoViolations() {
    for (long seed = 1; seed <= 20; seed++) {
      History history = new ModelCluster(ModelDefect.NONE, seed).run(STEPS);
      assertThat(HistoryChecker.check(history)).as("seed %d", seed).isEmpty();
      assertThat(history.operations()).as("seed %d", seed).hasSizeGreaterThan(200);
    }
  }

  @ParameterizedTest
  @EnumSource(value = ModelDefect.class, mode = EnumSource.Mode.EXCLUDE, names = "NONE")
  void everyDefectIsCaught(ModelDefect defect) {
    List<Long> missed =
        LongStream.rangeClosed(1, SEEDS)
            .filter(seed -> check(defect, seed).isEmpty())
            .boxed()
            .toList();
    // A defect that depends on rare timing may not show in every history.
    assertThat(missed).as("seeds whose history of %s passed", defect).hasSizeLessThan(SEEDS / 2);
  }

  @Test
  void eachDefectIsReportedAsTheGuaranteeThatItBreaks() {
    assertThat(promisesBroken(ModelDefect.ACKNOWLEDGED_BEFORE_FSYNC))
        .contains("acknowledged is kept");
    assertThat(promisesBroken(ModelDefect.NO_FENCING)).contains("one writer, fenced");
    assertThat(promisesBroken(ModelDefect.NO_DEDUPLICATION)).contains("delivered once");
    assertThat(promisesBroken(ModelDefect.UIDNEXT_NOT_KEPT)).contains("UIDs never lie");
    assertThat(promisesBroken(ModelDefect.FLAGS_NOT_MOVED)).containsOnly("no flag is lost");
  }

  private static List<String> promisesBroken(ModelDefect defect) {
    return IntStream.rangeClosed(1, SEEDS)
        .mapToObj(seed -> check(defect, seed))
        .flatMap(List::stream)
        .map(Violation::promise)
        .distinct()
        .toList();
  }

  private static List<Violation> check(ModelDefect defect, long seed) {
    return HistoryChecker.check(new ModelCluster(defect, seed).run(STEPS));
  }
}
