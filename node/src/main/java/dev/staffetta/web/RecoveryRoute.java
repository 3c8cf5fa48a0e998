package dev.staffetta.web;

import com.fasterxml.jackson.databind.JsonNode;
import dev.staffetta.jmap.JmapJson;
import dev.staffetta.web.page.StaticAssets;
import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.Route;

/**
 * {@code /recovery}: the part of "Forgot password" that needs no login. POST asks for a reset link,
 * and answers alike for every address. At {@code /recovery/confirmation}, POST describes a
 * confirmation link and PUT uses it, so a mail scanner that opens the link confirms nothing.
 */
final class RecoveryRoute extends JmapRoute {
  private static final long MAX_REQUEST_BYTES = 2 * 1024;

  RecoveryRoute(WebContext context) {
    super(context);
  }

  @Override
  public Route route() {
    Route page =
        StaticAssets.ofThisBuild()
            .page("recovery.html", () -> CompletableFuture.completedStage(List.of()));
    return concat(
        path("recovery", () -> concat(page, post(() -> withBody(this::requestReset)))),
        pathPrefix(
            "recovery",
            () ->
                path(
                    "confirmation",
                    () ->
                        concat(
                            post(() -> withBody((json, client) -> describe(json))),
                            put(() -> withBody((json, client) -> confirm(json)))))));
  }

  private CompletionStage<HttpResponse> requestReset(JsonNode json, InetAddress client) {
    return CompletableFuture.completedStage(
        context().access().passwordRecovery().request(json.path("address").asText(""), client)
            ? HttpResponse.create().withStatus(StatusCodes.NO_CONTENT)
            : text(
                StatusCodes.TOO_MANY_REQUESTS,
                "too many requests from your address; try again in an hour"));
  }

  private CompletionStage<HttpResponse> describe(JsonNode json) {
    return context()
        .access()
        .recoveryAddresses()
        .describe(json.path("token").asText(""))
        .thenApply(
            found ->
                JmapHttpResponses.json(
                    StatusCodes.OK,
                    JmapJson.object()
                        .put("address", found.account().address())
                        .put("recoveryAddress", found.address().toString())));
  }

  private CompletionStage<HttpResponse> confirm(JsonNode json) {
    return context()
        .access()
        .recoveryAddresses()
        .confirm(json.path("token").asText(""))
        .thenApply(done -> HttpResponse.create().withStatus(StatusCodes.NO_CONTENT));
  }

  private Route withBody(BiFunction<JsonNode, InetAddress, CompletionStage<HttpResponse>> handler) {
    return extractRequest(
        request ->
            respondOrProblem(
                () ->
                    JmapHttpResponses.read(request, MAX_REQUEST_BYTES, context())
                        .thenCompose(json -> handler.apply(json, LoginRoute.client(request)))));
  }
}
