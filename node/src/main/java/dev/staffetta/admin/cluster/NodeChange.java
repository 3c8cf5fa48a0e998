package dev.staffetta.admin.cluster;

/** A state change that an administrator can request for a node. */
public enum NodeChange {
  /** The node gives up leadership and accepts no connections; its replicas stay. */
  DRAIN,
  /** The node returns to service. */
  RESUME,
  /** The node's replicas are rebuilt elsewhere, and it leaves the cluster. */
  REMOVE
}
