package dev.staffetta.spf;

import dev.staffetta.model.MailAddress;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Optional;

/**
 * The input of an SPF check: who the client claims to be, and the sender that it claims to send
 * for.
 *
 * @param client its address; an IPv4-mapped one is IPv4 (RFC 7208 5)
 * @param greeting what it said in HELO or EHLO
 * @param reversePath of MAIL FROM; empty: the null sender
 */
public record SpfRequest(InetAddress client, String greeting, Optional<MailAddress> reversePath) {
  /** Who mail is from that says no local part (RFC 7208 4.3). */
  private static final String POSTMASTER = "postmaster";

  public SpfRequest {
    client = unmapped(client);
  }

  /** Java makes an IPv4 address of the octets of a mapped one. */
  private static InetAddress unmapped(InetAddress address) {
    try {
      return InetAddress.getByAddress(address.getAddress());
    } catch (UnknownHostException e) {
      throw new IllegalStateException("an IP address must have 4 or 16 octets", e);
    }
  }

  /** Which of its names is checked: that of the server where no sender is (RFC 7208 2.4). */
  SpfIdentity identity() {
    return reversePath.isPresent() ? SpfIdentity.MAIL_FROM : SpfIdentity.HELO;
  }

  /** The domain that is checked, without a dot at its end. */
  String domain() {
    String domain = reversePath.map(MailAddress::domain).orElse(greeting);
    return domain.endsWith(".") ? domain.substring(0, domain.length() - 1) : domain;
  }

  /** RFC 7208 4.3. */
  String localPart() {
    return reversePath.map(MailAddress::localPart).filter(l -> !l.isEmpty()).orElse(POSTMASTER);
  }
}
