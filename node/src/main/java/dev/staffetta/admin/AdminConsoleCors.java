package dev.staffetta.admin;

import dev.staffetta.admin.endpoint.DirectoryListRoute;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.http.javadsl.server.AllDirectives;
import org.apache.pekko.http.javadsl.server.Route;

/**
 * CORS support that lets the admin consoles of other nodes on this machine call the API. They need
 * the token like any other client. Browsers prevent pages of all other origins from reading the
 * responses.
 */
final class AdminConsoleCors extends AllDirectives {
  private static final HttpHeader VARY = RawHeader.create("Vary", "Origin");
  private static final HttpHeader EXPOSED =
      RawHeader.create("Access-Control-Expose-Headers", DirectoryListRoute.NEXT_CURSOR);
  private static final HttpResponse PREFLIGHT =
      HttpResponse.create()
          .withStatus(StatusCodes.NO_CONTENT)
          .addHeader(
              RawHeader.create("Access-Control-Allow-Methods", "GET, POST, PUT, PATCH, DELETE"))
          .addHeader(
              RawHeader.create("Access-Control-Allow-Headers", "Authorization, Content-Type"))
          .addHeader(RawHeader.create("Access-Control-Max-Age", "600"));

  private final Supplier<CompletionStage<List<String>>> neighbours;

  AdminConsoleCors(Supplier<CompletionStage<List<String>>> neighbours) {
    this.neighbours = neighbours;
  }

  /** The same API, for them too. */
  Route around(Route api) {
    return optionalHeaderValueByName(
        "Origin",
        origin ->
            origin.isEmpty()
                ? api
                : onSuccess(
                    neighbours.get(),
                    known ->
                        known.contains(byNumber(origin.get())) ? open(origin.get(), api) : api));
  }

  /** People may write this machine's name for its address. */
  private static String byNumber(String origin) {
    return origin.replace("//localhost:", "//127.0.0.1:");
  }

  private Route open(String origin, Route api) {
    return respondWithHeaders(
        List.of(RawHeader.create("Access-Control-Allow-Origin", origin), VARY, EXPOSED),
        () -> concat(options(() -> complete(PREFLIGHT)), api));
  }
}
