package dev.staffetta.web.discovery;

import dev.staffetta.web.WebContext;
import dev.staffetta.web.WebRoute;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.Route;

/**
 * Serves the MTA-STS policy, which tells other servers to send mail here only over TLS (RFC 8461
 * 3.3).
 */
public final class MtaStsPolicyRoute extends WebRoute {
  /** Strangers ask, and each look takes a word with every node. */
  private static final Duration CACHE_TTL = Duration.ofMinutes(1);

  /** The last answer; whoever finds it too old puts another in its place. */
  private volatile CachedPolicy last =
      new CachedPolicy(CompletableFuture.completedStage(""), Long.MIN_VALUE);

  private record CachedPolicy(CompletionStage<String> policy, long atNanos) {}

  public MtaStsPolicyRoute(WebContext context) {
    super(context);
  }

  @Override
  public Route route() {
    return pathPrefix(
        ".well-known",
        () ->
            path(
                "mta-sts.txt",
                () -> get(() -> completeWithFuture(policy().handle(MtaStsPolicyRoute::answer)))));
  }

  private CompletionStage<String> policy() {
    CachedPolicy looked = last;
    long now = System.nanoTime();
    if (looked.atNanos() == Long.MIN_VALUE || now - looked.atNanos() > CACHE_TTL.toNanos()) {
      looked = new CachedPolicy(context().desk().domains().tlsPolicy(), now);
      last = looked;
    }
    return looked.policy();
  }

  private static HttpResponse answer(String policy, Throwable failure) {
    return failure == null
        ? HttpResponse.create().withEntity(ContentTypes.TEXT_PLAIN_UTF8, policy)
        : text(StatusCodes.SERVICE_UNAVAILABLE, "there is no policy now");
  }
}
