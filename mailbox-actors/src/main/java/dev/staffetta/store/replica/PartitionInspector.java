package dev.staffetta.store.replica;

import dev.staffetta.store.api.PartitionStatus;
import dev.staffetta.store.api.StoreException;
import dev.staffetta.store.api.StorePeer;
import dev.staffetta.store.api.StoreTraffic;
import dev.staffetta.store.log.PartitionWriter;
import java.util.List;
import java.util.Optional;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Collects the status of a partition on this node. */
public final class PartitionInspector {
  private static final Logger log = LoggerFactory.getLogger(PartitionInspector.class);

  private PartitionInspector() {}

  public static PartitionStatus status(Partition partition) {
    Optional<Replica> replica = partition.replica();
    Optional<DivisionInfo> info =
        replica.flatMap(Replica::division).map(RaftServer.Division::getInfo);
    // Read before the leader: after an election in between, the leader is newer than the term,
    // which the next status corrects.
    long term = info.map(DivisionInfo::getCurrentTerm).orElse(0L);
    PartitionWriter writer = partition.client().localWriter();
    return new PartitionStatus(
        partition.number(),
        partition.hasRunningReplica(),
        partition.unhealthyReason(),
        replica.map(Replica::peers).orElse(List.of()).stream().map(StorePeer::of).toList(),
        info.map(DivisionInfo::getLeaderId).map(RaftPeerId::toString),
        partition.leads(),
        replica.map(Replica::followers).orElse(List.of()),
        term,
        replica.map(r -> r.stateMachine().getLastAppliedTermIndex().getIndex()).orElse(0L),
        replica.map(Replica::committedIndex).orElse(0L),
        replica.map(Replica::diskBytes).orElse(0L),
        replica.flatMap(r -> r.stateMachine().receiving()),
        writer.entries(),
        writer.batches(),
        writer.bytes(),
        writer.queuedBytes(),
        partition.opened().map(open -> open.scrubber().status()),
        isCleaningUp(partition),
        partition.awaitsSplit());
  }

  public static StoreTraffic traffic(Partition partition) {
    PartitionWriter writer = partition.client().localWriter();
    return new StoreTraffic(
        writer.answeredEntries(), writer.nanosToAnswer(), partition.appliedBytes());
  }

  private static boolean isCleaningUp(Partition partition) {
    try {
      return partition.opened().filter(open -> open.store().isCleaningUp()).isPresent();
    } catch (StoreException e) {
      log.debug("{} cannot be read now", partition, e);
      return false;
    }
  }
}
