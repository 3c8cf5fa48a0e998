package dev.staffetta.web;

import dev.staffetta.jmap.Ids;
import dev.staffetta.jmap.RequestError;
import dev.staffetta.ports.Refusal;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.Route;

/** The base class of the JMAP routes, which all report errors in the same way. */
abstract class JmapPath extends WebPath {
  JmapPath(WebContext context) {
    super(context);
  }

  /** Answers, or says what is wrong (RFC 8620 3.6.1). */
  final Route answered(Supplier<CompletionStage<HttpResponse>> answer) {
    CompletionStage<HttpResponse> response;
    try {
      response = answer.get();
    } catch (RequestError e) {
      return complete(JmapReplies.problem(e));
    }
    return completeWithFuture(response.exceptionally(JmapPath::failed));
  }

  /** Answers within the login's own account only. */
  final Route inAccount(String accountId, WebLogin login, Supplier<Route> inner) {
    return accountId.equals(Ids.of(login.account()))
        ? inner.get()
        : complete(text(StatusCodes.NOT_FOUND, "there is no such account for you"));
  }

  private static HttpResponse failed(Throwable failure) {
    for (Throwable t = failure; t != null; t = t.getCause()) {
      if (t instanceof RequestError error) {
        return JmapReplies.problem(error);
      }
    }
    Refusal refusal = Refusal.of(failure);
    return switch (refusal.code()) {
      case UNAVAILABLE, INUSE -> text(StatusCodes.SERVICE_UNAVAILABLE, refusal.getMessage());
      case NONEXISTENT -> text(StatusCodes.NOT_FOUND, "there is no such thing");
      case TOOBIG, OVERQUOTA, LIMIT -> text(StatusCodes.CONTENT_TOO_LARGE, refusal.getMessage());
      case ALREADYEXISTS, NOPERM, CANNOT, LOOP -> text(StatusCodes.FORBIDDEN, refusal.getMessage());
    };
  }
}
