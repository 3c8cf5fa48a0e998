package dev.staffetta.placement;

import com.fasterxml.jackson.annotation.JsonTypeName;
import dev.staffetta.sharding.EntityMessage;
import dev.staffetta.sharding.EntityReply;
import dev.staffetta.sharding.EntityRequest;
import dev.staffetta.store.api.StorePeer;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;

/** A command or query for the placement coordinator. */
public sealed interface PlacementCommand extends EntityMessage {
  /** How a node stands; answered with what it is to do. */
  record Report(NodeStatusReport report, ActorRef<PlacementAgent.AgentCommand> replyTo)
      implements PlacementCommand {}

  /** What a node is to do. Nobody asked for it who would miss it: it comes again. */
  @JsonTypeName("PlacementCommand.Orders")
  record AssignedSteps(
      long number, DesiredNodeState state, List<PlacementStep> steps, List<StorePeer> peers)
      implements EntityMessage, PlacementAgent.AgentCommand {
    public AssignedSteps {
      steps = List.copyOf(steps);
      peers = List.copyOf(peers);
    }
  }

  /** An administrator wants something else of a node; answered with what is being done. */
  record ChangeNode(
      String node, DesiredNodeState state, boolean force, ActorRef<EntityReply<String>> replyTo)
      implements PlacementCommand, EntityRequest<String> {}

  /** An administrator wants so many partitions; answered with that number. */
  record SplitPartitions(int count, ActorRef<EntityReply<Integer>> replyTo)
      implements PlacementCommand, EntityRequest<Integer> {}

  /** Which nodes there are, and what is wanted of them. */
  record GetNodes(ActorRef<EntityReply<KnownNodes>> replyTo)
      implements PlacementCommand, EntityRequest<KnownNodes> {}

  /**
   * All of them.
   *
   * @param wantedPartitions 0: no split was ever asked for
   */
  record KnownNodes(List<NodeRecord> nodes, int wantedPartitions) implements EntityMessage {
    public KnownNodes {
      nodes = List.copyOf(nodes);
    }
  }

  /** To itself. */
  enum Signal implements PlacementCommand, LocalOnly {
    /** Look whether something has come to its end, or somebody is silent. */
    TICK,
    /** Leave. */
    STOP
  }
}
