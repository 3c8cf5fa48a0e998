package dev.staffetta.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/**
 * Limits on how much outbound mail is sent at a time: the section {@code relay.limits}.
 *
 * @param connections the maximum number of a node's connections to all servers
 * @param usual the limits for destinations without their own
 * @param byDomain by lower-case domain; a leading dot matches all subdomains
 * @param idle how long a connection stays open without a message
 */
public record RelayLimitsSettings(
    int connections,
    DestinationLimits usual,
    Map<String, DestinationLimits> byDomain,
    Duration idle) {
  private static final String DOMAIN_KEYS =
      "connections-to-hosts, messages-per-connection, messages-per-minute";

  public RelayLimitsSettings {
    if (connections < 4) {
      throw new IllegalArgumentException("connections must be at least 4, not " + connections);
    }
    if (idle.toMillis() < 1) {
      throw new IllegalArgumentException("idle-timeout must be at least 1ms, not " + idle);
    }
    byDomain = Map.copyOf(byDomain);
  }

  /**
   * The limits for one destination.
   *
   * @param connectionsToHosts the maximum number of connections to its hosts
   * @param messagesPerConnection the messages sent before a connection is closed
   * @param messagesPerMinute over all connections; 0 for unlimited
   */
  public record DestinationLimits(
      int connectionsToHosts, int messagesPerConnection, int messagesPerMinute) {
    public DestinationLimits {
      if (connectionsToHosts < 1) {
        throw new IllegalArgumentException(
            "connections-to-hosts must be at least 1, not " + connectionsToHosts);
      }
      if (messagesPerConnection < 1) {
        throw new IllegalArgumentException(
            "messages-per-connection must be at least 1, not " + messagesPerConnection);
      }
      if (messagesPerMinute < 0) {
        throw new IllegalArgumentException(
            "messages-per-minute must be at least 0, not " + messagesPerMinute);
      }
    }
  }

  /** The limits that apply to a destination. */
  public DestinationLimits of(String destination) {
    return PerDomainSections.find(byDomain, destination).orElse(usual);
  }

  static RelayLimitsSettings from(Config section) {
    Map<String, DestinationLimits> byDomain = new TreeMap<>();
    PerDomainSections.of(section.getObject("by-domain"), "limits", DOMAIN_KEYS)
        .forEach(
            (domain, domainSection) ->
                byDomain.put(domain, domainLimits(domain, domainSection, section)));
    return new RelayLimitsSettings(
        section.getInt("connections"),
        limits(section),
        byDomain,
        section.getDuration("idle-timeout"));
  }

  private static DestinationLimits limits(Config section) {
    return new DestinationLimits(
        section.getInt("connections-to-hosts"),
        section.getInt("messages-per-connection"),
        section.getInt("messages-per-minute"));
  }

  /** Reads a domain's limits, taking missing values from the defaults. */
  private static DestinationLimits domainLimits(
      String domain, Config domainSection, Config defaults) {
    try {
      return limits(domainSection.withFallback(defaults));
    } catch (IllegalArgumentException | ConfigException e) {
      throw new IllegalArgumentException(
          "the limits of '" + domain + "' are invalid: " + e.getMessage(), e);
    }
  }
}
