package dev.staffetta.sharding;

import org.apache.pekko.cluster.sharding.typed.javadsl.EntityContext;

/** Gives each entity that starts on this node its view of the node, store and shard. */
public interface EntityHostFactory {
  /** The place of one that sharding starts here. */
  <M> EntityHost<M> of(EntityContext<M> entity);
}
