package dev.staffetta.admin;

import com.fasterxml.jackson.databind.JsonNode;
import dev.staffetta.admin.account.AccountRoutes;
import dev.staffetta.admin.endpoint.AdminJson;
import dev.staffetta.admin.endpoint.Caller;
import dev.staffetta.model.Authority;
import dev.staffetta.model.Refusal;
import dev.staffetta.ports.QuotaAdministration;
import dev.staffetta.ports.Quotas;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.model.AttributeKeys;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.RemoteAddress;
import org.apache.pekko.http.javadsl.unmarshalling.Unmarshaller;
import org.apache.pekko.stream.Materializer;

/**
 * {@link QuotaAdministration} as requests to the admin API's own quota routes, so that the same
 * authorization, daily limits and audit records apply.
 */
record AdminApiQuotas(AdminDispatcher dispatcher, Materializer materializer)
    implements QuotaAdministration {

  @Override
  public CompletionStage<Quotas.Quota> quota(Requester requester, String address) {
    return call(requester, () -> HttpRequest.GET(path(address)))
        .thenApply(body -> AdminJson.read(body, AccountRoutes.QuotaResponse.class))
        .thenApply(
            quota ->
                new Quotas.Quota(
                    quota.used(), quota.limit() == 0 ? Quotas.UNLIMITED : quota.limit()));
  }

  @Override
  public CompletionStage<Void> setQuota(Requester requester, String address, long octets) {
    String body = AdminJson.write(Map.of("limit", octets == Quotas.UNLIMITED ? 0 : octets));
    return call(
            requester,
            () -> HttpRequest.PUT(path(address)).withEntity(ContentTypes.APPLICATION_JSON, body))
        .thenAccept(empty -> {});
  }

  private CompletionStage<String> call(Requester requester, Supplier<HttpRequest> request) {
    return callerOf(requester)
        .thenCompose(
            caller ->
                dispatcher.runAs(
                    caller,
                    "imap",
                    request
                        .get()
                        .addAttribute(
                            AttributeKeys.remoteAddress, RemoteAddress.create(requester.client())),
                    materializer))
        .thenCompose(
            response ->
                Unmarshaller.entityToString()
                    .unmarshal(response.entity(), materializer)
                    .thenApply(body -> bodyOrRefusal(response, body)));
  }

  /**
   * Like the admin console, this rejects app passwords. A mail client of an account with TOTP can
   * only use an app password, so TOTP cannot be bypassed here.
   */
  private CompletionStage<Caller> callerOf(Requester requester) {
    if (!requester.credential().equals(Authority.OWN_PASSWORD)) {
      return CompletableFuture.failedStage(
          new Refusal(
              Refusal.Code.NOPERM,
              "this needs a domain administrator's own password, not an app password or a token"));
    }
    return dispatcher
        .callerOf(requester.account())
        .thenApply(caller -> caller.orElseThrow(QuotaAdministration::notAdministrator));
  }

  private static String path(String address) {
    return "/v1/accounts/"
        + URLEncoder.encode(address, StandardCharsets.UTF_8).replace("+", "%20")
        + "/quota";
  }

  private static String bodyOrRefusal(HttpResponse response, String body) {
    if (response.status().isSuccess()) {
      return body;
    }
    Refusal.Code code =
        switch (response.status().intValue()) {
          case 403 -> Refusal.Code.NOPERM;
          case 400, 404 -> Refusal.Code.NONEXISTENT;
          case 409 -> Refusal.Code.CANNOT;
          case 422 -> Refusal.Code.LIMIT;
          default -> Refusal.Code.UNAVAILABLE;
        };
    throw new Refusal(code, AdminJson.read(body, JsonNode.class).path("message").asText());
  }
}
