package dev.staffetta.nemesis.fault;

/** The kinds of {@link OverlappingFaults}. */
public enum Strike {
  KILL,
  /** A kill, and a new start at once. */
  RESTART,
  POWER_CUT,
  PAUSE,
  /** Cuts all links to the other nodes, or only one direction of them. */
  ISOLATE,
  /** Cuts only the store's links, so that the replicas fall behind. */
  CUT_RAFT,
  SLOW_FSYNC,
  HANG_FSYNC,
  /** Changes a few bytes in each file of one kind. */
  ROT
}
