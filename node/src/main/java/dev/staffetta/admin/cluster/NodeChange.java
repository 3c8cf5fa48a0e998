package dev.staffetta.admin.cluster;

/** A state change that an administrator can request for a node. */
public enum NodeChange {
  /** That it leads nothing and takes no connections; its replicas stay. */
  DRAIN,
  /** That it takes part again. */
  RESUME,
  /** That its replicas are rebuilt elsewhere, and it goes. */
  REMOVE
}
