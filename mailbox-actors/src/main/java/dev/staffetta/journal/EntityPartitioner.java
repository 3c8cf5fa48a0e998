package dev.staffetta.journal;

import dev.staffetta.store.Store;

/**
 * Maps an entity id, or a persistence id {@code Type|id}, to a partition.
 *
 * <ul>
 *   <li>{@code alice@example.com} and all her entities, such as {@code alice@example.com/17}: by
 *       the account's address (a slash after the domain and what follows are ignored; a local part
 *       may contain slashes of its own);
 *   <li>{@code example.com}, or any other name: by that name;
 *   <li>{@code #3}: partition 3, for entities that exist once per partition.
 * </ul>
 */
public final class EntityPartitioner {
  private EntityPartitioner() {}

  /** By the id of an entity. */
  public static int ofEntity(Store store, String entityId) {
    if (entityId.startsWith("#") && entityId.indexOf('@') < 0) {
      int partition = Integer.parseInt(entityId.substring(1));
      if (partition < 0 || partition >= store.partitions()) {
        throw new IllegalArgumentException(
            "entity " + entityId + ", but there are " + store.partitions() + " partitions");
      }
      return partition;
    }
    return store.partitionOf(name(entityId));
  }

  /** By a persistence id. */
  public static int of(Store store, String persistenceId) {
    return ofEntity(store, persistenceId.substring(persistenceId.indexOf('|') + 1));
  }

  /** The name that a persistence id's partition hangs on: an account's address, a domain. */
  public static String nameOf(String persistenceId) {
    return name(persistenceId.substring(persistenceId.indexOf('|') + 1));
  }

  /** The name that an entity's partition hangs on: an account's address, a domain. */
  public static String name(String entityId) {
    int slash = entityId.indexOf('/', entityId.lastIndexOf('@') + 1);
    return entityId.lastIndexOf('@') < 0 || slash < 0 ? entityId : entityId.substring(0, slash);
  }
}
