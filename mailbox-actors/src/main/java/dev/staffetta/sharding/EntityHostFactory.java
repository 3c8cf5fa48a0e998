package dev.staffetta.sharding;

import org.apache.pekko.cluster.sharding.typed.javadsl.EntityContext;

/** Gives each entity that starts on this node its view of the node, store and shard. */
public interface EntityHostFactory {
  /** The host for an entity that sharding starts on this node. */
  <M> EntityHost<M> of(EntityContext<M> entity);
}
