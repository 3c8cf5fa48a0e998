package dev.staffetta.admin;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.server.Directives;
import org.apache.pekko.http.javadsl.server.Route;

/**
 * The admin console: the web interface that calls the admin API.
 *
 * @param route serves the console's static files. It needs no authentication, since the console
 *     gets all its data from the API
 * @param neighbours the current origins of the consoles of other nodes on this machine; when one of
 *     those nodes dies, its console fails over to this node's API
 */
public record AdminConsole(Route route, Supplier<CompletionStage<List<String>>> neighbours) {
  /** No admin console; only the API is served. */
  public static final AdminConsole NONE =
      new AdminConsole(Directives.reject(), () -> CompletableFuture.completedStage(List.of()));
}
