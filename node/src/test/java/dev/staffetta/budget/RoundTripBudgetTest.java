package dev.staffetta.budget;

import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks the {@link Budgets} of all topics on one cluster of three nodes, and prints the counts.
 */
final class RoundTripBudgetTest
    implements DeliveryBudgets, ImapBudgets, JmapBudgets, MoveBudgets, QueryBudgets {
  private static BudgetCluster cluster;

  @BeforeAll
  static void start(@TempDir Path data) throws Exception {
    cluster = BudgetCluster.start(data);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Override
  public BudgetCluster cluster() {
    return cluster;
  }
}
