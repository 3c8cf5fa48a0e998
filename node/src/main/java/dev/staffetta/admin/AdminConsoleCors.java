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

  private final Supplier<CompletionStage<List<String>>> peerOrigins;

  AdminConsoleCors(Supplier<CompletionStage<List<String>>> peerOrigins) {
    this.peerOrigins = peerOrigins;
  }

  /** Wraps the API so that it answers CORS requests from the consoles of those nodes. */
  Route around(Route api) {
    return optionalHeaderValueByName(
        "Origin",
        origin ->
            origin.isEmpty()
                ? api
                : onSuccess(
                    peerOrigins.get(),
                    allowedOrigins ->
                        allowedOrigins.contains(normalizeLocalhost(origin.get()))
                            ? allowOrigin(origin.get(), api)
                            : api));
  }

  /** Normalizes {@code localhost} in an origin to 127.0.0.1. */
  private static String normalizeLocalhost(String origin) {
    return origin.replace("//localhost:", "//127.0.0.1:");
  }

  private Route allowOrigin(String origin, Route api) {
    return respondWithHeaders(
        List.of(RawHeader.create("Access-Control-Allow-Origin", origin), VARY, EXPOSED),
        () -> concat(options(() -> complete(PREFLIGHT)), api));
  }
}
