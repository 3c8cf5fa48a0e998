package dev.staffetta.listen;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.HexFormat;
import java.util.List;

/**
 * A range of client addresses that count together towards a connection limit.
 *
 * @param share how many times the connections of one client they may have
 */
record AddressRange(String prefix, int share) {
  private static final int NETWORK_IN_BYTES = 8;
  private static final int SITE_IN_BYTES = 6;
  private static final int SHARE_OF_SITE = 4;

  /**
   * Those that a client is in: an address of IPv4; of IPv6 its /64 network, since there a host has
   * 2^64 addresses to choose from (RFC 4291 2.5.1), and the /48 of a whole site (RFC 6177 2).
   */
  static List<AddressRange> of(InetAddress address) {
    return address instanceof Inet6Address
        ? List.of(of(address, NETWORK_IN_BYTES, 1), of(address, SITE_IN_BYTES, SHARE_OF_SITE))
        : List.of(of(address, address.getAddress().length, 1));
  }

  private static AddressRange of(InetAddress address, int bytes, int share) {
    return new AddressRange(HexFormat.of().formatHex(address.getAddress(), 0, bytes), share);
  }
}
