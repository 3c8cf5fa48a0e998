package dev.staffetta.nemesis.relay;

import java.util.List;

/**
 * The result of checking a relay history.
 *
 * @param waiting accepted recipients with neither a delivery nor a bounce yet
 * @param duplicates extra copies that arrived
 */
record RelayVerdict(List<String> violations, List<String> waiting, Duplicates duplicates) {
  RelayVerdict {
    violations = List.copyOf(violations);
    waiting = List.copyOf(waiting);
  }

  /**
   * Duplicate deliveries by cause.
   *
   * @param dropped the destination kept the message and broke the connection before it said so
   * @param resubmitted the client had no answer and submitted again
   * @param killed the destination said 250, and the node was killed within a second
   * @param other the destination said 250, and no node was killed within a second
   */
  record Duplicates(int dropped, int resubmitted, int killed, int other) {}
}
