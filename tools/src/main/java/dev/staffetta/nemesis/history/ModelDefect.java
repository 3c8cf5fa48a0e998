package dev.staffetta.nemesis.history;

/** What is wrong with a {@link ModelCluster}. */
enum ModelDefect {
  /** No defect: every history must pass. */
  NONE,
  /** Changes are acknowledged before they are durable, so a crash loses the latest ones. */
  ACKNOWLEDGED_BEFORE_FSYNC,
  /** An isolated leader keeps acknowledging writes, which are discarded when it returns. */
  NO_FENCING,
  /** A delivery is duplicated when its reply is lost within the cluster. */
  NO_DEDUPLICATION,
  /** After a crash, UIDNEXT is recomputed from the remaining messages. */
  UIDNEXT_NOT_KEPT,
  /** Reads are answered from a replica that is behind. */
  STALE_READS,
  /** A moved message loses its flags. */
  FLAGS_NOT_MOVED,
  /** A crash amid a move leaves the message in both folders. */
  MOVE_NOT_ATOMIC
}
