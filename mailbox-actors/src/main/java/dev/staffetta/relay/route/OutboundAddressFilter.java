package dev.staffetta.relay.route;

import dev.staffetta.config.IpNetwork;
import java.net.InetAddress;
import java.util.List;
import java.util.stream.Stream;

/**
 * Decides which addresses from DNS may be connected to. Senders choose the name that is looked up,
 * and must not be able to use it to reach what only this machine can reach.
 *
 * @param allowed special networks that are allowed nevertheless
 */
public record OutboundAddressFilter(List<IpNetwork> allowed) {
  /** Loopback, private, link-local, multicast and other non-public networks. */
  private static final List<IpNetwork> SPECIAL_NETWORKS =
      Stream.of(
              "0.0.0.0/8",
              "10.0.0.0/8",
              "100.64.0.0/10",
              "127.0.0.0/8",
              "169.254.0.0/16",
              "172.16.0.0/12",
              "192.168.0.0/16",
              "224.0.0.0/3",
              "::/96",
              "64:ff9b:1::/48",
              "fc00::/7",
              "fe80::/9",
              "ff00::/8")
          .map(IpNetwork::parse)
          .toList();

  /** Whether the address may be connected to. */
  public boolean allows(InetAddress address) {
    return SPECIAL_NETWORKS.stream().noneMatch(network -> network.contains(address))
        || allowed.stream().anyMatch(network -> network.contains(address));
  }
}
