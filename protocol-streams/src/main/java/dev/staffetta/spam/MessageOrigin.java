package dev.staffetta.spam;

import java.net.InetAddress;
import java.util.Optional;
import java.util.Set;

/**
 * Where a message comes from.
 *
 * @param client that brought it
 * @param verifiedDomains those that SPF, DKIM or DMARC passed for
 * @param list what a mailing list calls itself in the field List-Id (RFC 2919)
 */
public record MessageOrigin(
    Optional<InetAddress> client, Set<String> verifiedDomains, Optional<String> list) {
  /** Nothing is known. */
  public static final MessageOrigin UNKNOWN = new MessageOrigin(Optional.empty(), Set.of());

  public MessageOrigin {
    verifiedDomains = Set.copyOf(verifiedDomains);
  }

  /** Of a message that is no list's. */
  public MessageOrigin(Optional<InetAddress> client, Set<String> verifiedDomains) {
    this(client, verifiedDomains, Optional.empty());
  }
}
