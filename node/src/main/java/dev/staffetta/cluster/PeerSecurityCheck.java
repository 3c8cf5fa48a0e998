package dev.staffetta.cluster;

import dev.staffetta.config.ClusterSettings;
import dev.staffetta.config.NodeAddress;
import dev.staffetta.config.Settings;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Checks whether the settings secure the connections between nodes well enough to allow them. */
public final class PeerSecurityCheck {
  /** RFC 6761 6.3 and RFC 1122 3.2.1.3 (g): addresses that never leave the machine. */
  private static final Pattern LOOPBACK =
      Pattern.compile("localhost|.*\\.localhost|127(\\.[0-9]{1,3}){3}|::1");

  private PeerSecurityCheck() {}

  /** Why the settings are insecure, and what to set; empty if they are acceptable. */
  public static Optional<String> findProblem(Settings settings) {
    ClusterSettings cluster = settings.cluster();
    if (cluster.tls().isPresent() || cluster.hasSharedKey() || cluster.allowPlaintext()) {
      return Optional.empty();
    }
    return configuredHosts(settings).stream()
        .filter(configured -> !LOOPBACK.matcher(configured.host()).matches())
        .findFirst()
        .map(
            configured ->
                "%s is %s, which is not loopback, and no authentication between nodes is chosen;"
                        .formatted(configured.key(), configured.host())
                    + " set cluster.shared-key = true, or cluster.tls.certificate, key and ca, or"
                    + " on an isolated network cluster.allow-plaintext = true");
  }

  private record ConfiguredHost(String key, String host) {}

  private static List<ConfiguredHost> configuredHosts(Settings settings) {
    ClusterSettings cluster = settings.cluster();
    List<ConfiguredHost> hosts = new ArrayList<>();
    hosts.add(new ConfiguredHost("cluster.actors.host", cluster.actors().host()));
    cluster
        .actors()
        .bindAddress()
        .ifPresent(host -> hosts.add(new ConfiguredHost("cluster.actors.bind-address", host)));
    for (NodeAddress seed : cluster.seedNodes()) {
      hosts.add(new ConfiguredHost("cluster.seed-nodes", seed.host()));
    }
    hosts.add(new ConfiguredHost("store.raft.host", settings.store().raft().host()));
    if (!settings.store().raft().bindAddress().isEmpty()) {
      hosts.add(
          new ConfiguredHost("store.raft.bind-address", settings.store().raft().bindAddress()));
    }
    return hosts;
  }
}
