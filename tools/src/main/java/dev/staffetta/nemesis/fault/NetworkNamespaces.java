package dev.staffetta.nemesis.fault;

import dev.staffetta.process.ServerPorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * A network namespace for each node, joined by a bridge that is connected to nothing else. HAProxy
 * forwards a node's client ports from this machine's loopback to the namespace's. Needs root.
 */
final class NetworkNamespaces {
  private final String prefix = "nemesis-" + UUID.randomUUID().toString().substring(0, 8) + "-";
  private final String bridge = prefix + "bridge";
  private final List<String> namespaces = new ArrayList<>();
  private final List<Process> proxies = new ArrayList<>();
  private final Path directory;

  NetworkNamespaces(Path directory) throws IOException, InterruptedException {
    this.directory = directory;
    create(bridge);
    ip("-n " + bridge + " link add net0 up type bridge");
  }

  static String address(int node) {
    return "10.94.0." + node;
  }

  /** Creates a node's namespace, and returns the command that runs a program in it. */
  List<String> add(int node, ServerPorts ports) throws IOException, InterruptedException {
    String name = prefix + node;
    create(name);
    ip("-n %s link add n%d type veth peer name eth0 netns %s".formatted(bridge, node, name));
    ip("-n %s link set n%d master net0 up".formatted(bridge, node));
    ip("-n %s address add %s/24 dev eth0".formatted(name, address(node)));
    ip("-n %s link set eth0 up".formatted(name));
    ip("-n %s link set lo up".formatted(name));
    Path file = directory.resolve("node" + node + ".haproxy");
    Files.writeString(
        file,
        """
        global
          nbthread 1
          maxconn 500
        listen node
          bind 127.0.0.1:%d,127.0.0.1:%d,127.0.0.1:%d,127.0.0.1:%d
          retries 0
          server node 127.0.0.1 namespace %s
        """
            .formatted(ports.smtp(), ports.pop3(), ports.imap(), ports.admin(), name));
    proxies.add(new ProcessBuilder("haproxy", "-q", "-db", "-f", file.toString()).start());
    // Linux's autogroup scheduling gives each session an equal share of the CPU. Without one, a
    // node's garbage collector competes with hundreds of threads of the other nodes.
    return List.of("setsid", "ip", "netns", "exec", name);
  }

  /** A node that is unplugged answers nothing, whereas a killed one refuses connections. */
  void plug(int node, boolean isPlugged) throws IOException, InterruptedException {
    ip("-n %s link set n%d %s".formatted(bridge, node, isPlugged ? "up" : "down"));
  }

  void close() throws IOException, InterruptedException {
    proxies.forEach(Process::destroyForcibly);
    while (!namespaces.isEmpty()) {
      ip("netns delete " + namespaces.remove(0));
    }
  }

  private void create(String name) throws IOException, InterruptedException {
    ip("netns add " + name);
    namespaces.add(name);
  }

  private static void ip(String arguments) throws IOException, InterruptedException {
    Process ip = new ProcessBuilder(("ip " + arguments).split(" ", -1)).start();
    String errors = new String(ip.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);
    if (ip.waitFor() != 0) {
      throw new IOException("'ip " + arguments + "' failed; it needs root: " + errors.strip());
    }
  }
}
