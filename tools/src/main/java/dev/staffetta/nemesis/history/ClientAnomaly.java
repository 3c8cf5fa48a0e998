package dev.staffetta.nemesis.history;

/**
 * A problem that a client detected itself: an invalid reply, a timeout or a lost session.
 *
 * @param at nanoseconds since the history's start
 */
public record ClientAnomaly(long at, String client, String node, String what) {
  @Override
  public String toString() {
    return client + " at " + node + ", " + new TimeSpan(at, at) + ": " + what;
  }
}
