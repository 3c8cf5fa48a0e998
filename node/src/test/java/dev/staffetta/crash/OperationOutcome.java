package dev.staffetta.crash;

/** How far an operation got, as its client saw it. */
enum OperationOutcome {
  /** Not requested. */
  NONE,
  /** Requested, without a definite reply: it may or may not have happened. */
  OPEN,
  /** Acknowledged, so it must be durable. */
  DONE;

  /** The fewest times that it can have happened. */
  int atLeast() {
    return this == DONE ? 1 : 0;
  }

  /** The most times that it can have happened. */
  int atMost() {
    return this == NONE ? 0 : 1;
  }
}
