package dev.staffetta.spf;

import dev.staffetta.config.Network;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.Optional;

/**
 * An SPF mechanism: a condition that a client may match (RFC 7208 5). An omitted domain defaults to
 * that of the record.
 */
sealed interface Mechanism {
  /** The domain it names, if any. */
  default Optional<MacroString> domain() {
    return Optional.empty();
  }

  /** Anyone. */
  record All() implements Mechanism {}

  /** Who passes the check of another domain. */
  record Include(MacroString target) implements Mechanism {
    @Override
    public Optional<MacroString> domain() {
      return Optional.of(target);
    }
  }

  /** A host of this name. */
  record Address(Optional<MacroString> domain, Prefixes prefixes) implements Mechanism {}

  /** A host that takes mail for the domain. */
  record MailHost(Optional<MacroString> domain, Prefixes prefixes) implements Mechanism {}

  /** Whose own name is in the domain. */
  record HostName(Optional<MacroString> domain) implements Mechanism {}

  /** An address of these. */
  record Literal(Network network) implements Mechanism {}

  /** Anyone, if a name exists. */
  record Exists(MacroString target) implements Mechanism {
    @Override
    public Optional<MacroString> domain() {
      return Optional.of(target);
    }
  }

  /** How many bits of an address count (RFC 7208 5.6, dual-cidr-length). */
  record Prefixes(int ipv4, int ipv6) {
    static final Prefixes WHOLE = new Prefixes(32, 128);

    int of(InetAddress address) {
      return address instanceof Inet4Address ? ipv4 : ipv6;
    }
  }
}
