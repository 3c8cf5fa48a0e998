package dev.staffetta.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class ComparisonReportTest {
  private static final ComparisonRow.Scale SCALE =
      new ComparisonRow.Scale(10_000, 250_000, List.of(30));
  private static final ComparisonReport REPORT = new ComparisonReport(List.of("ours", "theirs"));

  @Test
  void firstCallsAreComparedByTheirMedianAndByTheVeryFirst() {
    List<String> lines =
        REPORT.lines(
            row("first-flags"),
            List.of(
                List.of(round(400), round(10), round(20)),
                List.of(round(100), round(40), round(40))));

    assertThat(lines.get(1)).contains("ours", "median 20.0 ms", "400.0 / 10.0 / 20.0 ms");
    assertThat(lines.get(3))
        .contains("ratio to theirs", "speed 2.00 (0.25 to 4.00)", "the very first 0.25");
  }

  @Test
  void percentilesAreOfAllRoundsTogether() {
    List<String> lines =
        REPORT.lines(
            row("dot-to-250"),
            List.of(
                List.of(round(2, 2), round(2, 2), round(2, 40)),
                List.of(round(4, 4), round(4, 10), round(4, 4))));

    assertThat(lines.get(1)).contains("500.0/s", "0.5 MB/s", "p50 2.00 ms", "p99 40.00 ms");
    assertThat(lines.get(3)).contains("speed 2.00", "p50 0.50", "p99 4.00");
  }

  @Test
  void rowsRunInTheirOwnOrderAndCanBeNamedByGroup() {
    assertThat(ComparisonRow.named(List.of("large", "body", "first-pop3"), SCALE))
        .extracting(ComparisonRow::name)
        .containsExactly("first-pop3", "body", "large-select", "large-flags");
    assertThatThrownBy(() -> row("deliver-2")).hasMessageContainingAll("'deliver-2'", "deliver-20");
  }

  private static ComparisonRow row(String name) {
    return ComparisonRow.named(List.of(name), SCALE).get(0);
  }

  /** Operations of 1,000 bytes each that took these times, one after the other. */
  private static Round round(long... millis) {
    Latencies latencies = new Latencies();
    Arrays.stream(millis).forEach(each -> latencies.add(each * 1_000_000));
    long sum = Arrays.stream(millis).sum();
    return new Round(millis.length, 1_000L * millis.length, sum * 1_000_000, sum, 0, latencies);
  }
}
