package dev.staffetta.web;

import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.PathMatchers;
import org.apache.pekko.http.javadsl.server.Route;

/**
 * {@code /login/support}: POST opens a support link; DELETE ends the session, for support or the
 * user.
 */
final class SupportRoute extends JmapRoute {
  private static final long MAX_REQUEST_BYTES = 4096;
  private static final HttpResponse DONE = HttpResponse.create().withStatus(StatusCodes.NO_CONTENT);

  SupportRoute(WebContext context) {
    super(context);
  }

  @Override
  public Route route() {
    return path(
        PathMatchers.segment("login").slash("support"),
        () ->
            concat(
                post(() -> extractRequest(request -> respondOrProblem(() -> open(request)))),
                delete(() -> authenticatedOrSupport(login -> respondOrProblem(() -> end(login))))));
  }

  private CompletionStage<HttpResponse> open(HttpRequest request) {
    return JmapHttpResponses.read(request, MAX_REQUEST_BYTES, context())
        .thenCompose(json -> context().access().support().redeem(json.path("token").asText()))
        .thenApply(
            session ->
                DONE.addHeader(BrowserSessionCookie.setHeader(session.token(), session.until())));
  }

  private CompletionStage<HttpResponse> end(WebLogin login) {
    return context()
        .access()
        .support()
        .end(login.account())
        .thenApply(
            ended -> login.isSupport() ? DONE.addHeader(BrowserSessionCookie.clearHeader()) : DONE);
  }
}
