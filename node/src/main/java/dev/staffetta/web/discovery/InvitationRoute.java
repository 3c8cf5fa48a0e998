package dev.staffetta.web.discovery;

import dev.staffetta.web.WebContext;
import dev.staffetta.web.WebRoute;
import java.util.Optional;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.http.javadsl.unmarshalling.Unmarshaller;

/**
 * The route at which an invited machine fetches its node configuration: {@link
 * dev.staffetta.setup.InvitationClient#PATH} followed by the invitation's id. Request and response
 * are encrypted, so nobody else learns anything, not even whether the invitation exists.
 */
public final class InvitationRoute extends WebRoute {
  private static final long MAX_REQUEST_LENGTH = 1024;

  public InvitationRoute(WebContext context) {
    super(context);
  }

  @Override
  public Route route() {
    return pathPrefix(
        ".well-known",
        () -> pathPrefix("staffetta", () -> pathPrefix("join", () -> path(this::join))));
  }

  private Route join(String id) {
    return post(
        () ->
            withSizeLimit(
                MAX_REQUEST_LENGTH,
                () ->
                    entity(
                        Unmarshaller.entityToByteArray(),
                        encryptedRequest ->
                            completeWithFuture(
                                context()
                                    .desk()
                                    .newNodes()
                                    .redeem(id, encryptedRequest)
                                    .thenApply(InvitationRoute::answer)))));
  }

  private static HttpResponse answer(Optional<byte[]> encryptedResponse) {
    return encryptedResponse
        .map(
            bytes -> HttpResponse.create().withEntity(ContentTypes.APPLICATION_OCTET_STREAM, bytes))
        .orElseGet(() -> text(StatusCodes.NOT_FOUND, "there is nothing here"));
  }
}
