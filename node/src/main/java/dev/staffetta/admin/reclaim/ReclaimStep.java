package dev.staffetta.admin.reclaim;

import java.util.List;

/**
 * Asks a node to run a step of a reclaim unless it has begun to, and to report. It is sent as JSON,
 * and repeated until the step is done.
 */
record ReclaimStep(String id, Kind kind, ReclaimOptions options) {
  static final String TOPIC = "reclaim";

  /** Each step begins when all nodes have finished the one before. */
  enum Kind {
    /** Leaders erase deleted messages and unreferenced contents. */
    DELETING,
    /** All replicas free the space of what was erased. */
    COMPACTING
  }

  /**
   * A node's answer.
   *
   * @param partitions those in which it has completed {@link Kind#DELETING}
   */
  record Progress(
      boolean done,
      ReclaimStatus.NodeResult result,
      List<Integer> partitions,
      List<String> problems) {}
}
