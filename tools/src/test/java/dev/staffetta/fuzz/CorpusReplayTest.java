package dev.staffetta.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Replays every seed and every past finding under the fuzzer's oracle, without Jazzer. */
class CorpusReplayTest {
  /** Only ends a run that hangs; the oracle limits CPU time. */
  private static final Duration TIMEOUT = Duration.ofSeconds(Long.getLong("fuzz.timeout", 90));

  @TestFactory
  List<DynamicTest> noInputOfTheCorpusIsAFinding() throws IOException {
    List<DynamicTest> tests = new ArrayList<>();
    Pattern selected = Pattern.compile(System.getProperty("fuzz.only", ""));
    for (String target : Targets.ALL.keySet()) {
      Oracle oracle = new Oracle(Targets.named(target), 1);
      Targets.corpus(target)
          .forEach(
              (file, input) -> {
                String name = target + "/" + file;
                if (selected.matcher(name).find()) {
                  tests.add(
                      DynamicTest.dynamicTest(
                          name,
                          () ->
                              Assertions.assertTimeoutPreemptively(
                                  TIMEOUT, () -> oracle.check(input), name)));
                }
              });
    }
    assertThat(tests).isNotEmpty();
    return tests;
  }
}
