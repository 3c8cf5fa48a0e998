package dev.staffetta.smtp.client;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;

/**
 * One address of a server to send to, with how to connect to it.
 *
 * @param host its name, as the MX record or the configuration has it: for reports, SNI and logs
 * @param address where to connect
 * @param source local address to connect from
 * @param login what to authenticate with, at a smarthost
 */
public record NextHop(
    String host,
    InetSocketAddress address,
    TransferProtocol dialect,
    HopSecurity security,
    Optional<InetAddress> source,
    Optional<AuthCredentials> login) {

  /** The same, but without TLS. */
  public NextHop inPlainText() {
    return new NextHop(host, address, dialect, HopSecurity.PLAIN, source, login);
  }

  /** Whether both lead to the same server, however it is spoken with. */
  public boolean isSameServer(NextHop other) {
    return address.equals(other.address);
  }

  /** What is spoken. */
  public enum TransferProtocol {
    SMTP,
    /** RFC 2033. */
    LMTP
  }

  /** A user's name and password (RFC 4954, PLAIN or LOGIN); never sent without TLS. */
  public record AuthCredentials(String user, String password) {
    /** Without the password. */
    @Override
    public String toString() {
      return "Login[" + user + "]";
    }
  }
}
