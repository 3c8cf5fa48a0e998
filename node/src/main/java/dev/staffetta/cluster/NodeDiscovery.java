package dev.staffetta.cluster;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.staffetta.config.ClusterSettings;
import dev.staffetta.config.NodeAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.discovery.Discovery;
import org.apache.pekko.discovery.Lookup;
import org.apache.pekko.discovery.ServiceDiscovery;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Discovers nodes by name, through DNS or the Kubernetes API. Discovery only finds which nodes to
 * ask; their responses decide. Blocks the thread that starts the node for the duration of a lookup.
 */
final class NodeDiscovery implements Supplier<Collection<NodeAddress>> {
  private static final Logger LOG = LoggerFactory.getLogger(NodeDiscovery.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private final ServiceDiscovery service;
  private final Lookup lookup;
  private final int defaultPort;
  private String lastFailure = "";

  private NodeDiscovery(ServiceDiscovery service, Lookup lookup, int defaultPort) {
    this.service = service;
    this.lookup = lookup;
    this.defaultPort = defaultPort;
  }

  /**
   * Creates the configured discovery; without one, it finds no nodes.
   *
   * @throws CannotJoinException when the configured method is not available on this machine
   */
  static Supplier<Collection<NodeAddress>> of(ActorSystem<?> system, ClusterSettings settings)
      throws CannotJoinException {
    ClusterSettings.Discovery discoverySettings = settings.discovery();
    if (discoverySettings.method() == ClusterSettings.Discovery.Method.NONE) {
      return List::of;
    }
    Lookup lookup = Lookup.create(discoverySettings.serviceName());
    if (discoverySettings.portName().isPresent()) {
      // With a port name and protocol, DNS is asked for SRV records (RFC 2782); without, for
      // addresses.
      lookup = lookup.withPortName(discoverySettings.portName().get()).withProtocol("tcp");
    }
    try {
      return new NodeDiscovery(
          Discovery.get(Adapter.toClassic(system))
              .loadServiceDiscovery(plugin(discoverySettings.method())),
          lookup,
          settings.actors().port());
    } catch (Exception e) {
      // Scala code throws undeclared exceptions, such as when the pod's token file is missing.
      throw unavailable(discoverySettings.method(), e);
    }
  }

  private static CannotJoinException unavailable(
      ClusterSettings.Discovery.Method method, Exception e) {
    return new CannotJoinException(
        "cannot find nodes by cluster.discovery.method = %s here: %s".formatted(method, e));
  }

  private static String plugin(ClusterSettings.Discovery.Method method) {
    return switch (method) {
      case DNS -> "pekko-dns";
      case KUBERNETES -> "kubernetes-api";
      case NONE -> throw new IllegalArgumentException("node discovery is not configured");
    };
  }

  /** The actor system configuration that discovery needs. */
  static Config config() {
    return ConfigFactory.parseMap(
        // Use pod IPs: pod names resolve only if the Kubernetes cluster's DNS is set up for them.
        Map.of("pekko.discovery.kubernetes-api.use-raw-ip", true), "settings of the discovery");
  }

  @Override
  public Collection<NodeAddress> get() {
    try {
      List<NodeAddress> found =
          service
              .lookup(lookup, TIMEOUT)
              .toCompletableFuture()
              .get(2 * TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
              .getAddresses()
              .stream()
              .map(this::address)
              .toList();
      lastFailure = "";
      return found;
    } catch (ExecutionException e) {
      return lookupFailed(e.getCause());
    } catch (TimeoutException e) {
      return lookupFailed(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return List.of();
    }
  }

  private NodeAddress address(ServiceDiscovery.ResolvedTarget target) {
    int port = target.getPort().map(found -> (Integer) found).orElse(defaultPort);
    return new NodeAddress(target.host(), port);
  }

  private Collection<NodeAddress> lookupFailed(Throwable failure) {
    String reason = failure.toString();
    if (!reason.equals(lastFailure)) {
      lastFailure = reason;
      LOG.warn("discovery found no nodes under {}: {}", lookup.serviceName(), reason);
    }
    return List.of();
  }
}
