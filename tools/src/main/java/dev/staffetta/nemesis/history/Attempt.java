package dev.staffetta.nemesis.history;

/** The client, node, time span and outcome of a request. */
public record Attempt(String client, String node, TimeSpan span, Outcome outcome) {
  public boolean isDone() {
    return outcome == Outcome.DONE;
  }

  /** Whether the operation may have taken effect. */
  public boolean isPossible() {
    return outcome != Outcome.REFUSED;
  }

  /** The time by which the request has certainly taken effect. */
  long effectiveAt() {
    return isDone() ? span.ended() : TimeSpan.NEVER;
  }

  Attempt withOutcome(Outcome other) {
    return new Attempt(client, node, span, other);
  }

  @Override
  public String toString() {
    return outcome + " for " + client + " at " + node + ", " + span;
  }
}
