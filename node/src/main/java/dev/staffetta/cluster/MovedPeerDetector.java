package dev.staffetta.cluster;

import dev.staffetta.config.NodeAddress;
import java.net.InetAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Finds a peer that listens at a new IP address but does not answer, so that a joining node can
 * start over. This is the last resort if {@link StaleConnectionCloser} has not helped. Thread-safe.
 */
final class MovedPeerDetector {
  private final Duration timeout;
  private final Map<NodeAddress, InetAddress> lastAddresses = new HashMap<>();

  /** For each peer that has not answered since it moved: when it last did not listen, or moved. */
  private final Map<NodeAddress, Long> silentSinceNanos = new HashMap<>();

  MovedPeerDetector(Duration timeout) {
    this.timeout = timeout;
  }

  synchronized void recordAddress(NodeAddress peer, InetAddress address, long nowNanos) {
    InetAddress before = lastAddresses.put(peer, address);
    if (before != null && !before.equals(address)) {
      silentSinceNanos.putIfAbsent(peer, nowNanos);
    }
  }

  /** Takes a round's responses, and returns a moved peer that has been silent for too long. */
  synchronized Optional<NodeAddress> check(
      Map<NodeAddress, JoinResponse> responses, long nowNanos) {
    responses.forEach(
        (peer, response) -> {
          if (response instanceof JoinResponse.Unreachable) {
            silentSinceNanos.replace(peer, nowNanos);
          } else if (!(response instanceof JoinResponse.Unresponsive)) {
            silentSinceNanos.remove(peer);
          }
        });
    return responses.keySet().stream()
        .filter(
            peer -> nowNanos - silentSinceNanos.getOrDefault(peer, nowNanos) > timeout.toNanos())
        .findFirst();
  }
}
