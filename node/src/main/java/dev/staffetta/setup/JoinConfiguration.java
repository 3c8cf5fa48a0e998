package dev.staffetta.setup;

import java.util.List;
import java.util.Optional;

/**
 * The configuration and secrets that a new node receives from its cluster.
 *
 * @param name of its own, which no other node has
 * @param seeds the actors of nodes that it may ask, the founder's first
 * @param clientHost that people's mail programs connect to
 * @param clusterKey what the nodes know each other by
 * @param adminToken of the admin API, so that one is good for all nodes
 * @param metricsToken of its metrics
 * @param authority that the cluster gets its certificates of, if it does
 */
public record JoinConfiguration(
    String name,
    List<String> seeds,
    String clientHost,
    String clusterKey,
    String adminToken,
    String metricsToken,
    Optional<AcmeProviderChoice> authority) {
  public JoinConfiguration {
    seeds = List.copyOf(seeds);
  }

  /** Without the secrets. */
  @Override
  public String toString() {
    return "Welcome[" + name + ", " + seeds + "]";
  }
}
