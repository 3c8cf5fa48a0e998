package dev.staffetta.relay;

import dev.staffetta.smtp.client.NextHop;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * Remote servers that were unhealthy when this node last had mail for them: unreachable, or unable
 * to accept any mail. For a while, other servers of the same domain are tried first. Thread-safe.
 *
 * <p>Health is tracked per domain: how a server fares for one domain, for example under its TLS
 * policy, does not affect another domain's mail.
 */
final class HostHealth {
  private static final Duration RETENTION = Duration.ofMinutes(10);

  /** Those that fell ill first are forgotten first: whoever sends mail chooses the servers. */
  private static final int MAX_HOSTS = 10_000;

  private final Map<Server, Long> untilNanos = new LinkedHashMap<>();
  private final LongSupplier nanoTime;

  private record Server(String destination, InetSocketAddress address) {}

  HostHealth(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  synchronized void markDown(String destination, NextHop hop) {
    Server server = new Server(destination, hop.address());
    untilNanos.remove(server);
    untilNanos.put(server, nanoTime.getAsLong() + RETENTION.toNanos());
    if (untilNanos.size() > MAX_HOSTS) {
      Iterator<Server> first = untilNanos.keySet().iterator();
      first.next();
      first.remove();
    }
  }

  synchronized void markUp(String destination, NextHop hop) {
    untilNanos.remove(new Server(destination, hop.address()));
  }

  private synchronized boolean wasIll(String destination, NextHop hop) {
    Long until = untilNanos.get(new Server(destination, hop.address()));
    return until != null && until - nanoTime.getAsLong() > 0;
  }

  /** How many are remembered. */
  synchronized int known() {
    return untilNanos.size();
  }

  /**
   * The hops to a destination in the order in which a message tries them (RFC 5321 5.1): by
   * preference, but those that have put it off after the others, the last one last, and behind all
   * the ill ones.
   *
   * @param putOffBy hosts, the last one last
   * @param open what there is a connection to, which is well whatever others say
   */
  List<NextHop> inOrder(
      String destination, List<NextHop> hops, List<String> putOffBy, Optional<NextHop> open) {
    Set<NextHop> ill =
        hops.stream()
            .filter(hop -> open.filter(hop::isSameServer).isEmpty() && wasIll(destination, hop))
            .collect(Collectors.toSet());
    return hops.stream()
        .sorted(
            Comparator.comparing((NextHop hop) -> ill.contains(hop))
                .thenComparingInt(hop -> putOffBy.indexOf(hop.host())))
        .toList();
  }
}
