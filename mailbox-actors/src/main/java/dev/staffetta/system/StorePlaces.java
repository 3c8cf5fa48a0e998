package dev.staffetta.system;

import dev.staffetta.sharding.Place;
import dev.staffetta.sharding.Places;
import dev.staffetta.store.Store;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityContext;

/**
 * Gives each entity its access to the store and its shard. An entity's persistence id is made of
 * its type and its id.
 */
record StorePlaces(Store store) implements Places {
  @Override
  public <M> Place<M> of(EntityContext<M> entity) {
    return new Neighbours.Here<>(
        store, entity.getEntityTypeKey().name() + "|" + entity.getEntityId(), entity.getShard());
  }
}
