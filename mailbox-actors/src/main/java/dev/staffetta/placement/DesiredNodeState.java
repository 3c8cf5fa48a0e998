package dev.staffetta.placement;

import com.fasterxml.jackson.annotation.JsonTypeName;

/** The state that the administrator wants a node to be in. */
@JsonTypeName("NodeState")
public enum DesiredNodeState {
  /** It takes its share of replicas and leaders. */
  JOINED,
  /** It leads nothing and gets no further replicas; those it has stay. */
  DRAINING,
  /** Its replicas are being rebuilt elsewhere. */
  REMOVING,
  /** It has no replicas and gets none. */
  REMOVED;

  /** Whether replicas may stay there. */
  boolean keepsReplicas() {
    return this == JOINED || this == DRAINING;
  }
}
