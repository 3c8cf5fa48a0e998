package dev.staffetta.nemesis.history;

/** The outcome of a request, as far as its client knows. */
public enum Outcome {
  /** Acknowledged, so it must be durable. */
  DONE,
  /** The operation was refused and has no effect. */
  REFUSED,
  /** No reply, or an inconclusive one: the operation may take effect now or later, at most once. */
  UNKNOWN
}
