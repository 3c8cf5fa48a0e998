package dev.staffetta.load.provider;

import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.load.provider.OpenLoop.Outcome;
import dev.staffetta.load.provider.Request.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import org.junit.jupiter.api.Test;

class ProviderReportTest {
  @Test
  void theRatioIsTheMedianOfTheRoundsWithAndWithoutTheCompilers() {
    Map<String, SideResult> sides = new LinkedHashMap<>();
    sides.put("one", side(round(10, 10), round(20, 20), round(5, 5)));
    sides.put("other", side(round(20, 0), round(60, 0), round(40, 0)));
    List<String> lines = new ArrayList<>();

    new ProviderReport(lines::add).results(sides);

    assertThat(String.join("\n", lines))
        .containsSubsequence(
            "JIT compilers 128.3, server 128.3",
            "one against other",
            "1.50 times (the median round; 1.00 to 4.00)",
            "without the JIT compilers",
            "3.00 times (the median round; 2.00 to 8.00)");
  }

  private static SideResult side(Step... rounds) {
    return new SideResult(List.of(rounds), OptionalDouble.empty(), 0, 0);
  }

  private static Step round(long serverMillis, long compilerMillis) {
    Usage usage =
        new Usage(
            Map.of("server", serverMillis, Usage.COMPILERS, compilerMillis), Map.of(), 0, 0, 0);
    Outcome outcome = new Outcome(new Request(0, Kind.INBOUND, 0), 1, Optional.empty());
    return new Step(1, List.of(outcome), Duration.ZERO, usage, 1);
  }
}
