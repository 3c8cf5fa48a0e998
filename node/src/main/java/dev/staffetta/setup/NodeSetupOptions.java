package dev.staffetta.setup;

import com.typesafe.config.ConfigUtil;
import dev.staffetta.config.ListenerService;
import dev.staffetta.config.NodeAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The values chosen at setup that distinguish a node from other nodes and other clusters.
 *
 * @param name of the node
 * @param data directory of its data, absolute
 * @param hostName that other servers know it by
 * @param clientHost that people's mail programs connect to
 * @param addresses that the world reaches it under; none: those of the machine that are public
 * @param place name or address under which other nodes reach it
 * @param isBehindTranslation whether that is not one of the machine's own
 * @param portOffset what its ports are above the well-known ones
 * @param seeds the actors of nodes that it asks for its cluster; none: its own
 * @param authority that certificates are asked of; empty: nodes make their own
 */
public record NodeSetupOptions(
    String name,
    Path data,
    String hostName,
    String clientHost,
    List<String> addresses,
    String place,
    boolean isBehindTranslation,
    int portOffset,
    List<NodeAddress> seeds,
    Optional<AcmeProviderChoice> authority) {
  private static final Map<ListenerService, Integer> WELL_KNOWN =
      new TreeMap<>(
          Map.of(
              ListenerService.SMTP, 25,
              ListenerService.SUBMISSION, 587,
              ListenerService.SUBMISSIONS, 465,
              ListenerService.POP3, 110,
              ListenerService.POP3S, 995,
              ListenerService.IMAP, 143,
              ListenerService.IMAPS, 993,
              ListenerService.SIEVE, 4190,
              ListenerService.WEB, 443,
              ListenerService.HTTP, 80));

  private static final int ACTORS_PORT = 10_071;
  private static final int RAFT_PORT = 10_072;

  /** Of the admin API, with an offset of 0. */
  public static final int ADMIN_PORT = 10_080;

  private static final int MAX_OFFSET = 65_535 - ADMIN_PORT;

  public NodeSetupOptions {
    requireOffset(portOffset);
    addresses = List.copyOf(addresses);
    seeds = List.copyOf(seeds);
  }

  private static void requireOffset(int offset) {
    if (offset < 0 || offset > MAX_OFFSET) {
      throw new IllegalArgumentException(
          "--port-offset must be from 0 to " + MAX_OFFSET + ", not " + offset);
    }
  }

  /** Ports that clients and other servers connect to. */
  private static Map<ListenerService, Integer> publicPorts(int offset) {
    Map<ListenerService, Integer> ports = new TreeMap<>();
    WELL_KNOWN.forEach((service, port) -> ports.put(service, port + offset));
    return ports;
  }

  /** A settings file with nothing but them. */
  String text() {
    List<String> lines = new ArrayList<>();
    lines.add(
        "# Written by 'staffetta setup', once. Settings of your own belong into the file that");
    lines.add("# includes this one; there they count before these.");
    lines.add("staffetta {");
    lines.add("  node.name = " + quoted(name));
    lines.add("  node.data-directory = " + quoted(data.toString()));
    lines.add("  node.host-name = " + quoted(hostName));
    lines.add("  domains.client-host = " + quoted(clientHost));
    lines.add("  domains.addresses = " + list(addresses));
    publicPorts(portOffset)
        .forEach((service, port) -> lines.add("  listeners." + service.key() + ".port = " + port));
    lines.add("  admin.port = " + (ADMIN_PORT + portOffset));
    lines.add("  cluster.shared-key = true");
    lines.add("  cluster.actors.host = " + quoted(place));
    lines.add("  cluster.actors.port = " + (ACTORS_PORT + portOffset));
    lines.add("  store.raft.host = " + quoted(place));
    lines.add("  store.raft.port = " + (RAFT_PORT + portOffset));
    authority.ifPresent(one -> lines.add("  tls.acme = " + one.text()));
    if (isBehindTranslation) {
      lines.add("  cluster.actors.bind-address = \"0.0.0.0\"");
      lines.add("  store.raft.bind-address = \"0.0.0.0\"");
    }
    List<NodeAddress> asked =
        seeds.isEmpty() ? List.of(new NodeAddress(place, ACTORS_PORT + portOffset)) : seeds;
    lines.add("  cluster.seed-nodes = " + list(asked.stream().map(NodeAddress::toString).toList()));
    lines.add("}");
    return String.join("\n", lines) + "\n";
  }

  private static String quoted(String text) {
    return ConfigUtil.quoteString(text);
  }

  private static String list(List<String> texts) {
    return texts.stream().map(NodeSetupOptions::quoted).collect(Collectors.joining(", ", "[", "]"));
  }

  /**
   * Fails with what is in the way of a node here, whatever else is chosen.
   *
   * @param data directory of its data, absolute
   */
  public static void validate(Path data, int portOffset) throws SetupException {
    requireOffset(portOffset);
    HostInspector.requireDiskSpace(data);
    List<Integer> ports = new ArrayList<>(publicPorts(portOffset).values());
    // For other nodes, and for who administers.
    Stream.of(ACTORS_PORT, RAFT_PORT, ADMIN_PORT).forEach(port -> ports.add(port + portOffset));
    HostInspector.requireFreePorts(ports);
  }

  /** The same machine in a cluster that there is. */
  NodeSetupOptions withCluster(JoinConfiguration welcome) {
    List<NodeAddress> others = welcome.seeds().stream().map(NodeAddress::parse).toList();
    return new NodeSetupOptions(
        welcome.name(),
        data,
        hostName,
        welcome.clientHost(),
        addresses,
        place,
        isBehindTranslation,
        portOffset,
        others,
        welcome.authority());
  }

  /** With what other servers and mail programs know it by. */
  public NodeSetupOptions withPublicNames(
      String newHostName, String newClientHost, List<String> newAddresses) {
    return new NodeSetupOptions(
        name,
        data,
        newHostName,
        newClientHost,
        newAddresses,
        place,
        isBehindTranslation,
        portOffset,
        seeds,
        authority);
  }
}
