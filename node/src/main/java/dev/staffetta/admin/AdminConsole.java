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
 * @param route to it and its files. It is open to anyone, since it knows nothing until it is given
 *     the token
 * @param neighbours origins of the same page on other nodes of this machine, as they are now: when
 *     one of them dies, its page goes on with this node's API
 */
public record AdminConsole(Route route, Supplier<CompletionStage<List<String>>> neighbours) {
  /** There is only the API. */
  public static final AdminConsole NONE =
      new AdminConsole(Directives.reject(), () -> CompletableFuture.completedStage(List.of()));
}
