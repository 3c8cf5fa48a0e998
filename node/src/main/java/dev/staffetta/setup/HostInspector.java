package dev.staffetta.setup;

import dev.staffetta.config.IpAddresses;
import java.io.IOException;
import java.net.BindException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/** Inspects the machine that is to become a node: its name, addresses, disk space and ports. */
public final class HostInspector {
  /** What a node wants before it takes mail ({@code store.disk.refuse-below-bytes}), and some. */
  private static final long MIN_FREE_BYTES = 1280L << 20;

  /** Names that others' DNS does not have (RFC 6762 appendix G, RFC 8375), as clouds give them. */
  private static final Pattern PRIVATE_NAME =
      Pattern.compile(
          "\\.(localdomain|local|localhost|internal|intranet|private|corp|home|lan|home\\.arpa)$");

  private HostInspector() {}

  /** What it calls itself, where that is a name that others could know it by. */
  public static Optional<String> fullName() {
    try {
      return Optional.of(InetAddress.getLocalHost().getCanonicalHostName().toLowerCase(Locale.ROOT))
          .filter(name -> name.matches("[a-z0-9-]+(\\.[a-z0-9-]+)++"))
          .filter(name -> !IpAddresses.isAddress(name) && !PRIVATE_NAME.matcher(name).find());
    } catch (UnknownHostException e) {
      return Optional.empty();
    }
  }

  /**
   * Its addresses that others could reach, the likeliest for other nodes first: of a network of
   * one's own before a public one, and IPv4 before IPv6. Those of bridges are last, behind which
   * mostly are containers of this machine alone.
   */
  static List<InetAddress> addresses() {
    try {
      return Collections.list(NetworkInterface.getNetworkInterfaces()).stream()
          .filter(HostInspector::isUp)
          .flatMap(NetworkInterface::inetAddresses)
          .filter(address -> !address.isLoopbackAddress() && !address.isLinkLocalAddress())
          .sorted(
              Comparator.comparing(HostInspector::isOfBridge)
                  .thenComparing(address -> !(address instanceof Inet4Address))
                  .thenComparing(address -> !address.isSiteLocalAddress()))
          .toList();
    } catch (SocketException e) {
      return List.of();
    }
  }

  private static boolean isUp(NetworkInterface one) {
    try {
      return one.isUp();
    } catch (SocketException e) {
      return false;
    }
  }

  private static boolean isOfBridge(InetAddress address) {
    try {
      NetworkInterface one = NetworkInterface.getByInetAddress(address);
      return one != null && Files.exists(Path.of("/sys/class/net", one.getName(), "bridge"));
    } catch (SocketException e) {
      return false;
    }
  }

  /** Whether the world may know this machine by an address that it has itself. */
  public static boolean hasPublicAddress() {
    return addresses().stream().anyMatch(HostInspector::isPublic);
  }

  /** Not of a private network (RFC 1918, RFC 4193), nor of a provider's own (RFC 6598). */
  static boolean isPublic(InetAddress address) {
    byte[] bytes = address.getAddress();
    boolean isOfProvider = bytes.length == 4 && bytes[0] == 100 && (bytes[1] & 0xc0) == 0x40;
    boolean isUniqueLocal = bytes.length == 16 && (bytes[0] & 0xfe) == 0xfc;
    return !address.isSiteLocalAddress() && !isOfProvider && !isUniqueLocal;
  }

  /** Under which other nodes would reach it; loopback where it is alone. */
  public static String likeliestAddress() {
    return addresses().stream()
        .findFirst()
        .map(InetAddress::getHostAddress)
        .orElse("127.0.0.1")
        .replaceFirst("%.*", "");
  }

  /** Whether a name or an address leads here without translation on the way. */
  public static boolean isLocal(String place) throws SetupException {
    try {
      return NetworkInterface.getByInetAddress(InetAddress.getByName(place)) != null;
    } catch (UnknownHostException e) {
      throw new SetupException(
          "cannot resolve "
              + place
              + "; add it to DNS or the hosts file, or give an IP address instead",
          e);
    } catch (SocketException e) {
      return false;
    }
  }

  /** Fails where the data would have no place. Nothing is made: setting up may still be refused. */
  static void requireDiskSpace(Path data) throws SetupException {
    Path there = nearestExisting(data);
    if (!Files.isDirectory(there)) {
      throw new SetupException(
          there + " is not a directory; move it away, or choose another place with --data");
    }
    if (!Files.isWritable(there) || !Files.isExecutable(there)) {
      throw new SetupException(
          "cannot write to "
              + there
              + "; run the command again as root or as its owner, or choose another place"
              + " with --data");
    }
    try {
      requireDiskSpace(data, Files.getFileStore(there).getUsableSpace());
    } catch (IOException e) {
      throw new SetupException(
          "cannot use "
              + data
              + ": "
              + FailureDescription.of(e)
              + "; or choose another with --data",
          e);
    }
  }

  /** A path, or the first above it that is there. */
  static Path nearestExisting(Path path) {
    Path there = path;
    while (!Files.exists(there, LinkOption.NOFOLLOW_LINKS) && there.getParent() != null) {
      there = there.getParent();
    }
    return there;
  }

  static void requireDiskSpace(Path data, long free) throws SetupException {
    if (free < MIN_FREE_BYTES) {
      throw new SetupException(
          ("the disk of %s has %d MiB left, and a node needs %d; free some space or"
                  + " choose another with --data")
              .formatted(data, free >> 20, MIN_FREE_BYTES >> 20));
    }
  }

  /** Fails where the data is of nodes that the first one of a new cluster would wait for. */
  public static void requireFounderData(Path data) throws SetupException {
    if (Files.exists(data.resolve(JoiningMachineId.FILE))) {
      throw new SetupException(
          data
              + " belongs to a machine that joined, or was set up to join, another cluster;"
              + " move it away, or choose another place with --data");
    }
    if (Files.isDirectory(data.resolve("node1")) && Files.isDirectory(data.resolve("node2"))) {
      throw new SetupException(
          data
              + " has the mail of a cluster that 'staffetta cluster' runs; choose another place"
              + " with --data, or move it away");
    }
  }

  /** Fails where another program has a port that the node would need. */
  static void requireFreePorts(Collection<Integer> ports) throws SetupException {
    List<Integer> taken = ports.stream().sorted().filter(HostInspector::isTaken).toList();
    if (!taken.isEmpty()) {
      throw new SetupException(
          ("another program listens on port %s; 'ss -ltnp' names it: stop it (often a mail server"
                  + " that came with the system), or choose other ports with --port-offset")
              .formatted(
                  String.join(
                      " and ", taken.stream().map(port -> Integer.toString(port)).toList())));
    }
  }

  private static boolean answers(int port) {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 500);
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /** A port that only the administrator may open is taken only if somebody answers there. */
  private static boolean isTaken(int port) {
    try (ServerSocket socket = new ServerSocket()) {
      socket.setReuseAddress(true);
      socket.bind(new InetSocketAddress(port));
      return false;
    } catch (BindException e) {
      return String.valueOf(e.getMessage()).contains("in use") || answers(port);
    } catch (IOException e) {
      return false;
    }
  }
}
