package dev.staffetta.placement;

import dev.staffetta.placement.ClusterView.PartitionView;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Limits the replicas that each node sends and receives at a time: it receives one large replica or
 * four small ones, and sends two large ones or four small ones. Belongs to one plan.
 */
final class CopyLimiter {
  /** The maximum number of large replicas that a node sends at a time. */
  static final int MAX_LARGE_SENT = 2;

  /** The maximum number of small replicas that a node sends, or receives, at a time. */
  static final int MAX_SMALL = 4;

  /** Up to this size a replica is small. */
  static final long SMALL_BYTES = 32L << 20;

  private final ClusterView view;
  private final Map<String, Integer> sendLoadByNode = new HashMap<>();
  private final Map<String, Integer> receiveLoadByNode = new HashMap<>();

  /** Creates a limiter that already counts the running steps. */
  CopyLimiter(ClusterView view) {
    this.view = view;
    for (PlacementStep step : view.running()) {
      PartitionView partition = view.partitions().get(step.partition());
      receiver(partition, step).ifPresent(node -> count(partition, node));
    }
  }

  /** Counts a step if its nodes have the capacity for it. One that copies nothing always fits. */
  boolean tryStart(PlacementStep step) {
    PartitionView partition = view.partitions().get(step.partition());
    return receiver(partition, step).map(node -> tryStart(partition, node)).orElse(true);
  }

  /** Counts a copy of a partition to a node, if both nodes have the capacity for it. */
  boolean tryStart(PartitionView partition, String receiver) {
    boolean fits = canSend(partition) && canReceive(partition, receiver);
    if (fits) {
      count(partition, receiver);
    }
    return fits;
  }

  boolean canSend(PartitionView partition) {
    return partition.leader().map(sendLoadByNode::get).orElse(0) + sendingCost(partition)
        <= MAX_SMALL;
  }

  boolean canReceive(PartitionView partition, String node) {
    return receiveLoadByNode.getOrDefault(node, 0) + receivingCost(partition) <= MAX_SMALL;
  }

  private void count(PartitionView partition, String receiver) {
    partition
        .leader()
        .ifPresent(node -> sendLoadByNode.merge(node, sendingCost(partition), Integer::sum));
    receiveLoadByNode.merge(receiver, receivingCost(partition), Integer::sum);
  }

  private static int sendingCost(PartitionView partition) {
    return partition.bytes() <= SMALL_BYTES ? 1 : MAX_SMALL / MAX_LARGE_SENT;
  }

  private static int receivingCost(PartitionView partition) {
    return partition.bytes() <= SMALL_BYTES ? 1 : MAX_SMALL;
  }

  /** The node to which a step copies data, now or next. */
  private static Optional<String> receiver(PartitionView partition, PlacementStep step) {
    if (step instanceof PlacementStep.AddReplica add) {
      return Optional.of(add.node());
    }
    if (step instanceof PlacementStep.SetPeers set) {
      return set.peers().stream().filter(node -> !partition.members().contains(node)).findFirst();
    }
    return Optional.empty();
  }
}
