package dev.staffetta.dnsrecords;

import dev.staffetta.config.DomainsSettings;
import dev.staffetta.placement.MailHost;
import dev.staffetta.ports.DkimKeys;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The inputs from which a domain's DNS records are derived.
 *
 * @param domain lower-case, in ASCII
 * @param hosts the nodes, as the world sees them
 * @param silent names of nodes that do not say now how they are seen
 * @param clientHost where people's mail programs connect to
 * @param services ports that they find there, by the services' names in DNS; a service that is off
 *     has none
 * @param keys that the domain signs with
 */
public record ZoneInputs(
    String domain,
    List<MailHost> hosts,
    List<String> silent,
    String clientHost,
    Map<String, Optional<Integer>> services,
    List<DkimKeys.Key> keys,
    DomainsSettings settings) {
  public ZoneInputs {
    hosts = List.copyOf(hosts);
    silent = List.copyOf(silent);
    services = Map.copyOf(services);
    keys = List.copyOf(keys);
  }

  /** Whether all nodes are known, so that any other host is not ours. */
  boolean hasAllNodes() {
    return silent.isEmpty();
  }

  /** Whether there is a web server, which has policies and settings for mail programs. */
  boolean hasWeb() {
    return services.getOrDefault("https", Optional.empty()).isPresent();
  }
}
