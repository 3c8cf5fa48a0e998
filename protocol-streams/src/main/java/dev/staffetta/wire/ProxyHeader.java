package dev.staffetta.wire;

import com.google.common.net.InetAddresses;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.apache.pekko.util.ByteString;

/**
 * The header with which a load balancer identifies the original client of a connection. Versions 1
 * and 2 of the PROXY protocol, as defined in HAProxy's proxy-protocol.txt.
 *
 * @param client empty: the balancer speaks for itself, or does not know
 * @param length in octets; what follows is the client's
 */
public record ProxyHeader(Optional<InetSocketAddress> client, int length) {
  /** The longest line of version 1, with its CRLF. */
  private static final int MAX_LINE_LENGTH = 107;

  /** Of version 2, with whatever a balancer adds, such as a client's certificate. */
  private static final int MAX_V2_LENGTH = 16 * 1024;

  private static final ByteString SIGNATURE =
      ByteString.fromArray(
          new byte[] {'\r', '\n', '\r', '\n', 0, '\r', '\n', 'Q', 'U', 'I', 'T', '\n'});

  private static final ByteString LINE = ByteString.fromString("PROXY ");
  private static final int FIXED = 16;
  private static final int PORTS = 4;

  /**
   * Reads the header that a connection begins with.
   *
   * @return empty: it is not whole yet
   * @throws IllegalArgumentException when it does not begin with one; says why
   */
  public static Optional<ProxyHeader> read(ByteString begin) {
    if (agrees(begin, SIGNATURE)) {
      return begin.size() < FIXED ? Optional.empty() : binary(begin);
    }
    if (agrees(begin, LINE)) {
      return line(begin);
    }
    throw new IllegalArgumentException("the connection does not begin with a PROXY header");
  }

  private static boolean agrees(ByteString begin, ByteString whole) {
    int known = Math.min(begin.size(), whole.size());
    return begin.take(known).equals(whole.take(known));
  }

  private static Optional<ProxyHeader> line(ByteString begin) {
    ByteString first = begin.take(MAX_LINE_LENGTH);
    int end = first.indexOf((byte) '\n');
    if (end < 0) {
      if (first.size() == MAX_LINE_LENGTH) {
        throw new IllegalArgumentException("unterminated PROXY line");
      }
      return Optional.empty();
    }
    String text = first.take(end).decodeString(StandardCharsets.US_ASCII);
    String[] words = (text.endsWith("\r") ? text.substring(0, end - 1) : text).split(" ", -1);
    if (words[1].equals("UNKNOWN")) {
      return Optional.of(new ProxyHeader(Optional.empty(), end + 1));
    }
    if (words.length != 6 || !(words[1].equals("TCP4") || words[1].equals("TCP6"))) {
      throw new IllegalArgumentException("the PROXY line is not 'PROXY TCP4 from to port port'");
    }
    return Optional.of(
        new ProxyHeader(Optional.of(new InetSocketAddress(ip(words[2]), port(words[4]))), end + 1));
  }

  private static InetAddress ip(String text) {
    // InetAddress.getByName would look up what is not an address, such as 999.1.1.1, in DNS.
    if (!text.contains("%") && InetAddresses.isInetAddress(text)) {
      return InetAddresses.forString(text);
    }
    throw new IllegalArgumentException("the PROXY line has an invalid address");
  }

  private static int port(String text) {
    if (text.matches("[0-9]{1,5}") && Integer.parseInt(text) <= 0xFFFF) {
      return Integer.parseInt(text);
    }
    throw new IllegalArgumentException("the PROXY line has an invalid port");
  }

  private static Optional<ProxyHeader> binary(ByteString begin) {
    int command = begin.apply(12);
    int length = FIXED + unsigned(begin, 14);
    if (command != 0x20 && command != 0x21) {
      throw new IllegalArgumentException("the PROXY header has an unknown version or command");
    }
    if (length > MAX_V2_LENGTH) {
      throw new IllegalArgumentException(
          "the PROXY header is longer than " + MAX_V2_LENGTH + " octets");
    }
    if (begin.size() < length) {
      return Optional.empty();
    }
    boolean isForClient = command == 0x21;
    int octets =
        switch (begin.apply(13)) {
          case 0x11 -> 4;
          case 0x21 -> 16;
          default -> 0;
        };
    if (!isForClient || octets == 0) {
      return Optional.of(new ProxyHeader(Optional.empty(), length));
    }
    if (length < FIXED + 2 * octets + PORTS) {
      throw new IllegalArgumentException("the PROXY header has no addresses");
    }
    try {
      InetAddress from = InetAddress.getByAddress(begin.slice(FIXED, FIXED + octets).toArray());
      int port = unsigned(begin, FIXED + 2 * octets);
      return Optional.of(new ProxyHeader(Optional.of(new InetSocketAddress(from, port)), length));
    } catch (UnknownHostException e) {
      throw new IllegalArgumentException(e);
    }
  }

  private static int unsigned(ByteString bytes, int at) {
    return ((bytes.apply(at) & 0xFF) << 8) | (bytes.apply(at + 1) & 0xFF);
  }
}
