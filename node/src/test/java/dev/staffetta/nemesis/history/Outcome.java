package dev.staffetta.nemesis.history;

/** The outcome of a request, as far as its client knows. */
public enum Outcome {
  /** Acknowledged, so it must be durable. */
  DONE,
  /** It has not happened and will not. */
  REFUSED,
  /** No answer, or one that leaves it open: it may have happened, or happen later, at most once. */
  UNKNOWN
}
