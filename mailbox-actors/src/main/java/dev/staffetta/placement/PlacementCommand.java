package dev.staffetta.placement;

import dev.staffetta.sharding.Answer;
import dev.staffetta.sharding.EntityMessage;
import dev.staffetta.sharding.Question;
import dev.staffetta.store.StorePeer;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;

/** A command or query for the placement coordinator. */
public sealed interface PlacementCommand extends EntityMessage {
  /** How a node stands; answered with what it is to do. */
  record Report(NodeReport report, ActorRef<NodeAgent.Message> replyTo)
      implements PlacementCommand {}

  /** What a node is to do. Nobody asked for it who would miss it: it comes again. */
  record Orders(long number, NodeState state, List<Step> steps, List<StorePeer> peers)
      implements EntityMessage, NodeAgent.Message {
    public Orders {
      steps = List.copyOf(steps);
      peers = List.copyOf(peers);
    }
  }

  /** An administrator wants something else of a node; answered with what is being done. */
  record ChangeNode(String node, NodeState state, boolean force, ActorRef<Answer<String>> replyTo)
      implements PlacementCommand, Question<String> {}

  /** Which nodes there are, and what is wanted of them. */
  record GetNodes(ActorRef<Answer<KnownNodes>> replyTo)
      implements PlacementCommand, Question<KnownNodes> {}

  /** All of them. */
  record KnownNodes(List<NodeRecord> nodes) implements EntityMessage {
    public KnownNodes {
      nodes = List.copyOf(nodes);
    }
  }

  /** To itself. */
  enum Signal implements PlacementCommand, ToItself {
    /** Look whether something has come to its end, or somebody is silent. */
    TICK,
    /** Leave. */
    STOP
  }
}
