package dev.staffetta.cluster;

import dev.staffetta.config.ClusterSettings;
import dev.staffetta.config.NodeAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xbill.DNS.ExtendedResolver;
import org.xbill.DNS.ResolverConfig;

/**
 * Discovers nodes by name, through DNS or the Kubernetes API. Discovery only finds which nodes to
 * ask; their responses decide. Blocks the thread that starts the node for the duration of a lookup.
 */
final class NodeDiscovery implements Supplier<Collection<NodeAddress>> {
  static final Duration TIMEOUT = Duration.ofSeconds(3);

  private static final Logger LOG = LoggerFactory.getLogger(NodeDiscovery.class);
  private static final Path SERVICE_ACCOUNT =
      Path.of("/var/run/secrets/kubernetes.io/serviceaccount");

  /** One method of discovery. */
  interface NodeLookup {
    List<NodeAddress> find() throws IOException, InterruptedException;
  }

  private final NodeLookup lookup;
  private final String serviceName;
  private String lastFailure = "";

  private NodeDiscovery(NodeLookup lookup, String serviceName) {
    this.lookup = lookup;
    this.serviceName = serviceName;
  }

  /**
   * Creates the configured discovery; without one, it finds no nodes.
   *
   * @throws CannotJoinException when the configured method is not available on this machine
   */
  static NodeDiscovery of(ClusterSettings settings) throws CannotJoinException {
    return of(settings, System.getenv(), SERVICE_ACCOUNT);
  }

  static NodeDiscovery of(
      ClusterSettings settings, Map<String, String> environment, Path serviceAccount)
      throws CannotJoinException {
    ClusterSettings.Discovery.Method method = settings.discovery().method();
    try {
      NodeLookup lookup =
          switch (method) {
            case NONE -> List::of;
            case DNS ->
                new DnsNodeLookup(
                    settings,
                    new ExtendedResolver(),
                    ResolverConfig.getCurrentConfig().searchPath());
            case KUBERNETES -> new KubernetesNodeLookup(settings, environment, serviceAccount);
          };
      return new NodeDiscovery(lookup, settings.discovery().serviceName());
    } catch (IOException e) {
      throw new CannotJoinException(
          "cannot find nodes by cluster.discovery.method = %s here: %s".formatted(method, e));
    }
  }

  @Override
  public Collection<NodeAddress> get() {
    try {
      List<NodeAddress> found = lookup.find();
      lastFailure = "";
      return found;
    } catch (IOException e) {
      return lookupFailed(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return List.of();
    }
  }

  private Collection<NodeAddress> lookupFailed(IOException failure) {
    String reason = failure.toString();
    if (!reason.equals(lastFailure)) {
      lastFailure = reason;
      LOG.warn("discovery found no nodes under {}: {}", serviceName, reason);
    }
    return List.of();
  }
}
