package dev.staffetta.warmup;

/** How much the real node has to do, which decides how fast the warm-up may run. */
public enum NodeLoad {
  /** No client is connected. */
  IDLE,
  /** It serves clients, or replicates what other nodes receive. */
  BUSY,
  /** A partition has no leader, or a replica is catching up. */
  RECOVERING
}
