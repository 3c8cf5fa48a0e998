package dev.staffetta.load.provider;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.staffetta.load.Argon2Cost;
import dev.staffetta.load.network.Delays;
import dev.staffetta.process.ServerProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs each side at a tiny scale. The benchmark itself fails if mail is unchecked or missing on a
 * machine, or if a server bypasses the delays.
 */
@Tag("release")
class ProviderBenchmarkTest {
  @TempDir Path data;

  @Test
  void staffettaServesAccountsThatAreNotInMemory() throws Exception {
    Step step =
        measure(new StaffettaProvider(ServerProcess.repository(), 3, "-XX:TieredStopAtLevel=1"));

    assertThat(step.usage().entityStarts().get("Mailbox")).isPositive();
  }

  @Test
  void everyDaemonOfTheOtherSideIsCounted() throws Exception {
    assumeTrue(PostfixDovecotProvider.canRun());

    Step step =
        measure(new PostfixDovecotProvider(new Dovecot(Dovecot.MailFormat.MDBOX, false), true));

    assertThat(step.usage().cpuMillis().values()).hasSize(5).allMatch(millis -> millis > 0);
  }

  private Step measure(ProviderServer server) throws Exception {
    Plan plan =
        new Plan(Delays.CLOUD, Duration.ZERO, 0, 1, Duration.ofSeconds(5), Optional.of(11.0));
    Step step =
        new ProviderBenchmark(
                new Population(100, 5, Argon2Cost.DEFAULT),
                10,
                2,
                plan,
                new ProviderReport(line -> {}))
            .run(data, Map.of("side", server))
            .get("side")
            .total();
    assertThat(step.outcomes()).hasSize(55);
    assertThat(step.errors()).isEmpty();
    assertThat(step.usage().fullHandshakes()).isLessThan(step.usage().handshakes());
    assertThat(step.memoryBytes()).isPositive();
    return step;
  }
}
