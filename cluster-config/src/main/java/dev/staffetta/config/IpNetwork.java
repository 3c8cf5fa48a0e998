package dev.staffetta.config;

import java.net.InetAddress;

/**
 * An IP network: the addresses that share a prefix.
 *
 * @param prefixLength in bits
 */
public record IpNetwork(InetAddress address, int prefixLength) {
  public IpNetwork {
    int bits = address.getAddress().length * 8;
    if (prefixLength < 0 || prefixLength > bits) {
      throw new IllegalArgumentException(
          "must be a network with a prefix of 0 to " + bits + " bits, not /" + prefixLength);
    }
  }

  /**
   * Parses a network such as {@code 10.0.0.0/8} or {@code fd00::/8}; without a slash, a single
   * address.
   */
  public static IpNetwork parse(String text) {
    int slash = text.indexOf('/');
    InetAddress address = IpAddresses.parse(slash < 0 ? text : text.substring(0, slash));
    String bits = text.substring(slash + 1);
    if (slash >= 0 && !bits.matches("[0-9]{1,3}")) {
      throw new IllegalArgumentException(
          "must be a network such as 10.0.0.0/8 or fd00::/8, not '" + text + "'");
    }
    return new IpNetwork(
        address, slash < 0 ? address.getAddress().length * 8 : Integer.parseInt(bits));
  }

  /** Whether the address is in this network. */
  public boolean contains(InetAddress other) {
    byte[] networkOctets = address.getAddress();
    byte[] otherOctets = other.getAddress();
    if (networkOctets.length != otherOctets.length) {
      return false;
    }
    for (int bit = 0; bit < prefixLength; bit++) {
      int mask = 0x80 >> (bit % 8);
      if ((networkOctets[bit / 8] & mask) != (otherOctets[bit / 8] & mask)) {
        return false;
      }
    }
    return true;
  }
}
