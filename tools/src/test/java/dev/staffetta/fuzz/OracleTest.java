package dev.staffetta.fuzz;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.staffetta.dialogue.InMemoryConnection;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class OracleTest {
  private static final byte[] INPUT = {'a'};

  @Test
  void marksAreExpanded() {
    assertThat(expand("<~{3:ab}~>")).isEqualTo("<ababab>");
    assertThat(expand("~{3,2:abc")).isEqualTo("abababc");
    assertThat(expand("~{2:~#-~+ }~")).isEqualTo("0-1 1-2 ");
    assertThat(expand("~{9999999:a}~")).hasSize(Repetitions.MAX_SIZE_IN_BYTES);
  }

  private static String expand(String input) {
    return Inputs.octets(Repetitions.expand(Inputs.bytes(input).toArray()));
  }

  @Test
  void aLoggedExceptionIsAFinding() {
    Oracle oracle =
        new Oracle(
            input ->
                LoggerFactory.getLogger(OracleTest.class).warn("failed", new ArithmeticException()),
            1);
    assertThatThrownBy(() -> oracle.check(INPUT)).hasCauseInstanceOf(ArithmeticException.class);
  }

  @Test
  void allocationInAStreamIsAFinding() {
    Oracle oracle =
        new Oracle(
            input ->
                Source.range(1, 300)
                    .map(i -> new byte[1 << 20])
                    .run(InMemoryConnection.materializer())
                    .toCompletableFuture()
                    .join(),
            1);
    assertThatThrownBy(() -> oracle.check(INPUT)).hasMessageContaining("the limit is");
  }

  @Test
  void cpuTimeOverTheLimitIsAFinding() {
    Oracle oracle = new Oracle(input -> {}, 0);
    assertThatThrownBy(() -> oracle.check(INPUT)).hasMessageContaining("the limit is 0 ms");
  }
}
