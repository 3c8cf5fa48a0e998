package dev.staffetta.cluster;

/**
 * A message between nodes that are not yet in the same cluster; see {@link JoinMessageSerializer}.
 */
interface JoinMessage {}
