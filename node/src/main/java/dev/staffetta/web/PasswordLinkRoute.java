package dev.staffetta.web;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.staffetta.account.auth.PasswordLinks;
import dev.staffetta.account.recovery.PasswordRecovery;
import dev.staffetta.jmap.JmapJson;
import dev.staffetta.model.AccountId;
import dev.staffetta.web.page.StaticAssets;
import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.Route;

/**
 * {@code /password}: the page of an invitation or reset link. POST names the link's account, and
 * PUT sets its password. Neither logs in, so two-factor authentication still applies.
 */
final class PasswordLinkRoute extends JmapRoute {
  private static final long MAX_REQUEST_BYTES = 8 * 1024;

  private final PasswordLinks links;
  private final PasswordRecovery recovery;

  PasswordLinkRoute(WebContext context) {
    super(context);
    this.links = context.access().passwordLinks();
    this.recovery = context.access().passwordRecovery();
  }

  @Override
  public Route route() {
    Route page =
        StaticAssets.ofThisBuild()
            .page("password.html", () -> CompletableFuture.completedStage(List.of()));
    return path(
        "password",
        () ->
            concat(
                page,
                post(() -> extractRequest(request -> respondOrProblem(() -> describe(request)))),
                put(() -> extractRequest(request -> respondOrProblem(() -> redeem(request))))));
  }

  private CompletionStage<HttpResponse> describe(HttpRequest request) {
    return body(request)
        .thenCompose(json -> describe(json.path("token").asText("")))
        .thenApply(found -> JmapHttpResponses.json(StatusCodes.OK, found));
  }

  private CompletionStage<ObjectNode> describe(String token) {
    return token.startsWith(PasswordRecovery.PREFIX)
        ? recovery
            .describe(token)
            .thenCompose(
                reset ->
                    describe(reset.account())
                        .thenApply(json -> json.put("needsCode", reset.needsSecondFactor())))
        : links.accountOf(token).thenCompose(this::describe);
  }

  private CompletionStage<ObjectNode> describe(AccountId account) {
    return links
        .needsAppPassword(account)
        .thenApply(
            needsAppPassword ->
                JmapJson.object()
                    .put("address", account.address())
                    .put("needsAppPassword", needsAppPassword));
  }

  private CompletionStage<HttpResponse> redeem(HttpRequest request) {
    return body(request)
        .thenCompose(json -> redeem(json, LoginRoute.client(request)))
        .thenApply(done -> HttpResponse.create().withStatus(StatusCodes.NO_CONTENT));
  }

  private CompletionStage<Void> redeem(JsonNode json, InetAddress client) {
    String token = json.path("token").asText("");
    String password = json.path("password").asText("");
    return token.startsWith(PasswordRecovery.PREFIX)
        ? recovery.redeem(token, password, json.path("code").asText(""), client)
        : links.redeem(token, password, client);
  }

  private CompletionStage<JsonNode> body(HttpRequest request) {
    return JmapHttpResponses.read(request, MAX_REQUEST_BYTES, context());
  }
}
