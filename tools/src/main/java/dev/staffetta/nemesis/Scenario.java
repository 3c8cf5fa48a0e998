package dev.staffetta.nemesis;

import dev.staffetta.nemesis.fault.ProcessCluster;
import dev.staffetta.nemesis.fault.StoreCheck;
import dev.staffetta.nemesis.history.Violation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** A fault scenario with its own {@link ScenarioContext}. */
interface Scenario extends AutoCloseable {
  /** Runs the scenario, and returns its violations. */
  List<Violation> run() throws IOException, InterruptedException;

  /** Runs the scenario, and then checks what its cluster has stored. */
  default List<Violation> runAndCheckStore() throws IOException, InterruptedException {
    List<Violation> violations = new ArrayList<>(run());
    violations.addAll(StoreCheck.run(cluster(), System.out::println));
    return violations;
  }

  ProcessCluster cluster();

  void report(List<Violation> violations);

  @Override
  void close() throws IOException, InterruptedException;
}
