package dev.staffetta.nemesis.fault;

/** The values of {@code --faults}. */
public enum FaultKind {
  KILL,
  STOP,
  CUT,
  DISK,
  SLOW,
  RESTART,
  AWAY,
  FLIP,
  LOSE,
  POWER,
  /** A partition is split, with one of the other faults at one of its steps. */
  SPLIT
}
