package dev.staffetta.spf;

import dev.staffetta.config.IpNetwork;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.Optional;

/**
 * An SPF mechanism: a condition that a client may match (RFC 7208 5). An omitted domain defaults to
 * that of the record.
 */
sealed interface SpfMechanism {
  /** The domain it names, if any. */
  default Optional<SpfMacroString> domain() {
    return Optional.empty();
  }

  /** Anyone. */
  record All() implements SpfMechanism {}

  /** Who passes the check of another domain. */
  record Include(SpfMacroString target) implements SpfMechanism {
    @Override
    public Optional<SpfMacroString> domain() {
      return Optional.of(target);
    }
  }

  /** A host of this name. */
  record Address(Optional<SpfMacroString> domain, CidrLengths prefixes) implements SpfMechanism {}

  /** A host that takes mail for the domain. */
  record Mx(Optional<SpfMacroString> domain, CidrLengths prefixes) implements SpfMechanism {}

  /** Whose own name is in the domain. */
  record Ptr(Optional<SpfMacroString> domain) implements SpfMechanism {}

  /** An address of these. */
  record IpRange(IpNetwork network) implements SpfMechanism {}

  /** Anyone, if a name exists. */
  record Exists(SpfMacroString target) implements SpfMechanism {
    @Override
    public Optional<SpfMacroString> domain() {
      return Optional.of(target);
    }
  }

  /** How many bits of an address count (RFC 7208 5.6, dual-cidr-length). */
  record CidrLengths(int ipv4, int ipv6) {
    static final CidrLengths WHOLE = new CidrLengths(32, 128);

    int of(InetAddress address) {
      return address instanceof Inet4Address ? ipv4 : ipv6;
    }
  }
}
