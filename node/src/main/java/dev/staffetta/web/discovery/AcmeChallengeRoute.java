package dev.staffetta.web.discovery;

import dev.staffetta.web.WebContext;
import dev.staffetta.web.WebRoute;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.PathMatchers;
import org.apache.pekko.http.javadsl.server.Route;

/**
 * Answers ACME HTTP challenges, which prove to a CA that a name belongs to this cluster (RFC 8555
 * 8.3). Every node serves the response published by the node that ordered the certificate.
 */
public final class AcmeChallengeRoute extends WebRoute {
  /** A challenge token: at least 128 bits in Base64 (RFC 8555 8.1). */
  private static final Pattern TOKEN = Pattern.compile("[A-Za-z0-9_-]{22,128}");

  public AcmeChallengeRoute(WebContext context) {
    super(context);
  }

  @Override
  public Route route() {
    return pathPrefix(
        ".well-known",
        () ->
            pathPrefix(
                "acme-challenge",
                () ->
                    path(
                        PathMatchers.segment(TOKEN),
                        token ->
                            get(
                                () ->
                                    completeWithFuture(
                                        context()
                                            .desk()
                                            .challengeResponse(token)
                                            .thenApply(AcmeChallengeRoute::answer))))));
  }

  private static HttpResponse answer(Optional<String> answer) {
    return answer
        .map(text -> HttpResponse.create().withEntity(text))
        .orElseGet(() -> text(StatusCodes.NOT_FOUND, "there is nothing here"));
  }
}
