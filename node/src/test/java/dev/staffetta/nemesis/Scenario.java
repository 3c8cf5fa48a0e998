package dev.staffetta.nemesis;

import dev.staffetta.nemesis.history.Violation;
import java.io.IOException;
import java.util.List;

/** A fault scenario with its own {@link ScenarioContext}. */
interface Scenario extends AutoCloseable {
  /** Runs the scenario, and returns its violations. */
  List<Violation> run() throws IOException, InterruptedException;

  void report(List<Violation> violations);

  @Override
  void close() throws IOException, InterruptedException;
}
