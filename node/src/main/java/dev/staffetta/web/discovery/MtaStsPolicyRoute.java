package dev.staffetta.web.discovery;

import dev.staffetta.web.WebContext;
import dev.staffetta.web.WebRoute;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.Route;

/**
 * Serves the MTA-STS policy, which tells other servers to send mail here only over TLS (RFC 8461
 * 3.3).
 */
public final class MtaStsPolicyRoute extends WebRoute {
  private final ServedPolicyCache cache;

  public MtaStsPolicyRoute(WebContext context) {
    super(context);
    this.cache =
        new ServedPolicyCache(() -> context.desk().domains().tlsPolicy(), System::nanoTime);
  }

  @Override
  public Route route() {
    return pathPrefix(
        ".well-known",
        () ->
            path(
                "mta-sts.txt",
                () ->
                    get(
                        () ->
                            completeWithFuture(cache.policy().handle(MtaStsPolicyRoute::answer)))));
  }

  private static HttpResponse answer(String policy, Throwable failure) {
    return failure == null
        ? HttpResponse.create().withEntity(ContentTypes.TEXT_PLAIN_UTF8, policy)
        : text(StatusCodes.SERVICE_UNAVAILABLE, "there is no policy now");
  }
}
