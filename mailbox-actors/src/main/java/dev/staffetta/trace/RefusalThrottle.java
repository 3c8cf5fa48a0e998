package dev.staffetta.trace;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Decides which refusals of a minute are logged and stored, so that one client's flood hides
 * neither the log nor the refusals of other clients. Thread-safe.
 */
final class RefusalThrottle {
  static final int LOGGED_PER_CLIENT = 100;
  static final int LOGGED_IN_ALL = 500;
  static final int STORED_PER_CLIENT = 2_000;

  /** Further clients of a minute are counted as one. */
  private static final int MAX_CLIENTS = 10_000;

  private static final int IPV6_NETWORK_GROUPS = 4;

  /** What is done with a refusal. */
  enum Decision {
    LOG_AND_STORE,
    STORE,
    DROP
  }

  /**
   * What a minute has left out.
   *
   * @param busiestClient an address, or the first half of an IPv6 address
   */
  record Summary(long unlogged, long dropped, String busiestClient) {}

  private final Map<String, Long> byClient = new HashMap<>();
  private long logged;
  private long unlogged;
  private long dropped;

  synchronized Decision admit(String client) {
    String network = network(client);
    boolean isTracked = byClient.size() < MAX_CLIENTS || byClient.containsKey(network);
    long count = byClient.merge(isTracked ? network : "others", 1L, Long::sum);
    if (count <= LOGGED_PER_CLIENT && logged < LOGGED_IN_ALL) {
      logged++;
      return Decision.LOG_AND_STORE;
    }
    unlogged++;
    if (count <= STORED_PER_CLIENT) {
      return Decision.STORE;
    }
    dropped++;
    return Decision.DROP;
  }

  /** Begins the next minute; empty: the last one left nothing out. */
  synchronized Optional<Summary> endMinute() {
    Optional<Summary> summary =
        byClient.entrySet().stream()
            .filter(any -> unlogged > 0)
            .max(Map.Entry.comparingByValue())
            .map(busiest -> new Summary(unlogged, dropped, busiest.getKey()));
    byClient.clear();
    logged = 0;
    unlogged = 0;
    dropped = 0;
    return summary;
  }

  /** An IPv6 client has a whole /64. Java writes such addresses with all eight groups. */
  private static String network(String client) {
    String[] groups = client.split(":", -1);
    return groups.length <= IPV6_NETWORK_GROUPS
        ? client
        : String.join(":", Arrays.copyOf(groups, IPV6_NETWORK_GROUPS)) + "::/64";
  }
}
