package dev.staffetta.config;

import com.typesafe.config.Config;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Settings for what the cluster's domains should publish in DNS and on the web: the section {@code
 * domains}.
 *
 * @param clientHost name under which people's mail programs reach the cluster; empty: the node's
 *     own
 * @param addresses that the world reaches this node under; none: those of the machine that are
 *     public
 * @param dmarc what others are asked to do with mail that a domain does not vouch for
 * @param mtaSts how much the MTA-STS policy is meant
 * @param reports who gets reports of other servers: an address, or the name before the @ in each
 *     domain; empty: nobody
 * @param authorities that may issue certificates for the domains (CAA); none: whichever
 * @param checkInterval between two looks at a domain's records; zero: none
 */
public record DomainsSettings(
    Optional<String> clientHost,
    List<InetAddress> addresses,
    Dmarc dmarc,
    MtaSts mtaSts,
    Optional<String> reports,
    List<String> authorities,
    Duration checkInterval) {
  /** RFC 9989 4.7, p. */
  public enum Dmarc {
    NONE,
    QUARANTINE,
    REJECT
  }

  /** RFC 8461 5. */
  public enum MtaSts {
    NONE,
    TESTING,
    ENFORCE
  }

  public DomainsSettings {
    addresses = List.copyOf(addresses);
    authorities = List.copyOf(authorities);
    clientHost.ifPresent(
        host ->
            require(
                DomainName.isHost(host), "client-host must be a name such as mail.example.com"));
    reports.ifPresent(
        who ->
            require(
                who.matches("[^@\\s;,!]+(@[^@\\s;,!]+)?"),
                "reports must be a name such as postmaster, or an address, not '" + who + "'"));
    authorities.forEach(
        one ->
            require(
                DomainName.isHost(one),
                "authorities must be domains such as letsencrypt.org, not '" + one + "'"));
    require(
        checkInterval.isZero() || checkInterval.compareTo(Duration.ofMinutes(1)) >= 0,
        "check-interval must be at least 1m, or 0s for never, not " + checkInterval);
  }

  private static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new IllegalArgumentException(otherwise);
    }
  }

  /** Reads the section. */
  public static DomainsSettings from(Config section) {
    return new DomainsSettings(
        text(section, "client-host").map(DomainName::normalize),
        section.getStringList("addresses").stream().map(IpAddresses::parse).toList(),
        PerDomainSections.choice(section, "dmarc", Dmarc.QUARANTINE),
        PerDomainSections.choice(section, "mta-sts", MtaSts.TESTING),
        text(section, "reports"),
        section.getStringList("authorities").stream().map(DomainName::normalize).toList(),
        section.getDuration("check-interval"));
  }

  private static Optional<String> text(Config section, String key) {
    return Optional.of(section.getString(key).strip()).filter(value -> !value.isEmpty());
  }
}
