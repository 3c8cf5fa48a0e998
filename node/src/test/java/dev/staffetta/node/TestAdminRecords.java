package dev.staffetta.node;

import dev.staffetta.admin.endpoint.AdminRecords;
import dev.staffetta.sharding.RollingUpgradeGate;

/** Gives tests of other packages the admin records in a node's store. */
public final class TestAdminRecords {
  private TestAdminRecords() {}

  public static AdminRecords of(TestNode node) {
    return new AdminRecords(node.node().store(), new RollingUpgradeGate(node.node().system()));
  }
}
