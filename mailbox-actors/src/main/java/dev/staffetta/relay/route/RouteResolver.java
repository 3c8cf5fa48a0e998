package dev.staffetta.relay.route;

import dev.staffetta.config.RelayRoutesSettings;
import dev.staffetta.smtp.client.RemoteReply;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Resolves the route to a domain. */
public interface RouteResolver {
  /**
   * The hops of a domain now; answers from a cache while the records' time to live lasts.
   *
   * @param domain lower-case; A-labels or U-labels, or an address literal with its brackets
   * @param demand of the messages that are to go this way (RFC 8689)
   * @return never fails: what goes wrong is a {@link Route.None}
   */
  CompletionStage<Route> find(String domain, TlsRequirement demand);

  /** The same, but through a relay host, unless a route is configured for this very domain. */
  default CompletionStage<Route> findVia(
      RelayRoutesSettings.ConfiguredRoute relayHost, String domain, TlsRequirement demand) {
    return CompletableFuture.completedStage(
        new Route.None(new RemoteReply(0, "4.3.5", "relay hosts are not supported here")));
  }
}
