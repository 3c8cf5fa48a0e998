package dev.staffetta.web;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.japi.function.Function;

/**
 * CORS support for the origins named in the settings. Their pages authenticate with {@code
 * Authorization}; no cookies are accepted from them, since browsers are not told to send any.
 */
final class Cors {
  private static final HttpHeader VARY = RawHeader.create("Vary", "Origin");
  private static final List<HttpHeader> PREFLIGHT_HEADERS =
      List.of(
          RawHeader.create("Access-Control-Allow-Methods", "GET, POST"),
          RawHeader.create(
              "Access-Control-Allow-Headers", "Authorization, Content-Type, Last-Event-ID, Range"),
          RawHeader.create("Access-Control-Max-Age", "86400"));

  private final Set<String> allowedOrigins;

  /** Allows pages from these origins, such as {@code https://mail.example.org}. */
  Cors(List<String> allowedOrigins) {
    this.allowedOrigins = Set.copyOf(allowedOrigins);
  }

  /** Wraps a handler so that it answers preflight requests and adds CORS headers. */
  Function<HttpRequest, CompletionStage<HttpResponse>> around(
      Function<HttpRequest, CompletionStage<HttpResponse>> handler) {
    return allowedOrigins.isEmpty() ? handler : request -> answer(request, handler);
  }

  private CompletionStage<HttpResponse> answer(
      HttpRequest request, Function<HttpRequest, CompletionStage<HttpResponse>> handler)
      throws Exception {
    Optional<HttpHeader> allowed =
        request
            .getHeader("Origin")
            .map(HttpHeader::value)
            .filter(allowedOrigins::contains)
            .map(origin -> RawHeader.create("Access-Control-Allow-Origin", origin));
    if (allowed.isEmpty()) {
      return handler.apply(request).thenApply(response -> response.addHeader(VARY));
    }
    boolean isPreflight =
        request.method().equals(HttpMethods.OPTIONS)
            && request.getHeader("Access-Control-Request-Method").isPresent();
    CompletionStage<HttpResponse> answer =
        isPreflight
            ? CompletableFuture.completedStage(
                HttpResponse.create()
                    .withStatus(StatusCodes.NO_CONTENT)
                    .addHeaders(PREFLIGHT_HEADERS))
            : handler.apply(request);
    return answer.thenApply(response -> response.addHeader(allowed.get()).addHeader(VARY));
  }
}
