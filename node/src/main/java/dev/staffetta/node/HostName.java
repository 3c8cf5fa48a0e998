package dev.staffetta.node;

import dev.staffetta.config.NodeSettings;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Locale;

/** Determines the host name that this node announces. */
final class HostName {
  private HostName() {}

  /** The configured host name, else the operating system's, else {@code localhost}. */
  static String of(NodeSettings settings) {
    return settings.hostName().orElseGet(HostName::ofMachine);
  }

  private static String ofMachine() {
    try {
      String name = InetAddress.getLocalHost().getCanonicalHostName().toLowerCase(Locale.ROOT);
      return name.matches("[a-z0-9.-]+") ? name : "localhost";
    } catch (UnknownHostException e) {
      return "localhost";
    }
  }
}
