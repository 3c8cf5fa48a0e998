package dev.staffetta.load.network;

import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The benchmark's options for a {@link SimulatedNetwork}. */
public final class DelayOptions {
  @Spec(Spec.Target.MIXEE)
  private CommandSpec command;

  @Option(
      names = "--round-trip",
      paramLabel = "MILLIS",
      description =
          "With --provider, --replication-cost, or --baseline and --nodes: the round trip between"
              + " machines (default 1 with --provider --nodes 3, else 0).")
  private Optional<Double> roundTripMillis = Optional.empty();

  @Option(
      names = "--fsync-delay",
      paramLabel = "MILLIS",
      description =
          "Where --round-trip applies: the time added to each fsync (default 2 with --provider"
              + " --nodes 3, else 0). Needs gcc.")
  private Optional<Double> fsyncMillis = Optional.empty();

  /** The given delays, with a benchmark's defaults for the others. */
  public Delays orElse(Delays defaults) {
    return new Delays(
        roundTripMillis.map(this::duration).orElse(defaults.roundTrip()),
        fsyncMillis.map(this::duration).orElse(defaults.fsync()));
  }

  private Duration duration(double millis) {
    if (millis < 0) {
      throw new ParameterException(
          command.commandLine(), "--round-trip and --fsync-delay must not be negative");
    }
    return Duration.ofNanos(Math.round(millis * 1e6));
  }
}
