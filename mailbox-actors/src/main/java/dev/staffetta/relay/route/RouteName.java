package dev.staffetta.relay.route;

import java.util.Optional;

/**
 * Names the mail that shares a route, and so connections and backoff: mail for one destination,
 * either direct or through the relay host of one sending domain.
 *
 * @param relayDomain the local domain whose relay host is used, if any
 */
public record RouteName(String destination, Optional<String> relayDomain) {
  /**
   * The separator, unambiguous because neither a domain nor an address literal contains a space.
   */
  private static final String VIA = " via ";

  /** Reads what {@link #toString} wrote. */
  public static RouteName parse(String name) {
    int via = name.indexOf(VIA);
    return via < 0
        ? new RouteName(name, Optional.empty())
        : new RouteName(name.substring(0, via), Optional.of(name.substring(via + VIA.length())));
  }

  @Override
  public String toString() {
    return relayDomain.map(domain -> destination + VIA + domain).orElse(destination);
  }
}
