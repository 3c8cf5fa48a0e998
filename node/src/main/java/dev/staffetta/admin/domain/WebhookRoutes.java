package dev.staffetta.admin.domain;

import dev.staffetta.admin.endpoint.AdminRequest;
import dev.staffetta.admin.endpoint.DomainSource;
import dev.staffetta.admin.endpoint.Endpoint;
import dev.staffetta.admin.endpoint.EndpointBuilder;
import dev.staffetta.admin.endpoint.Parameter;
import dev.staffetta.admin.endpoint.Role;
import dev.staffetta.webhook.Owner;
import dev.staffetta.webhook.WebhookAdmin;
import dev.staffetta.webhook.WebhookAdmin.WebhookSecret;
import dev.staffetta.webhook.WebhookInfo;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Admin API routes for webhooks: a domain's, or without {@code domain} the operator's. */
public final class WebhookRoutes {
  private static final String ALL = "/v1/webhooks";
  private static final String ONE = ALL + "/{webhook}";

  private final Supplier<WebhookAdmin> webhooks;

  /**
   * The request body that adds a webhook.
   *
   * @param events types or groups of types; missing or empty: all
   */
  public record WebhookRequest(Optional<String> url, Optional<List<String>> events) {}

  /** How the endpoint responded to a test event. */
  public record WebhookTestResult(boolean delivered, String detail) {}

  public WebhookRoutes(Supplier<WebhookAdmin> webhooks) {
    this.webhooks = webhooks;
  }

  public List<Endpoint> endpoints() {
    return List.of(
        scoped(Endpoint.get(ALL, "listWebhooks", "List webhooks with their delivery state"))
            .returnsList(WebhookInfo.class, this::list),
        scoped(Endpoint.post(ALL, "addWebhook", "Add a webhook; its secret is returned only once"))
            .body(WebhookRequest.class, "events")
            .returns(WebhookSecret.class, this::add),
        scoped(Endpoint.post(ONE + "/test", "testWebhook", "Send a test event"))
            .returns(WebhookTestResult.class, this::test),
        scoped(
                Endpoint.post(
                    ONE + "/rotate",
                    "rotateWebhookSecret",
                    "Replace the secret; the old one also signs for 24 hours"))
            .returns(
                WebhookSecret.class,
                request -> webhooks.get().rotate(owner(request), request.path("webhook"))),
        scoped(Endpoint.post(ONE + "/enable", "enableWebhook", "Enable a disabled webhook"))
            .returnsNothing(
                request -> webhooks.get().enable(owner(request), request.path("webhook"))),
        scoped(Endpoint.delete(ONE, "removeWebhook", "Remove a webhook and its waiting events"))
            .returnsNothing(
                request -> webhooks.get().remove(owner(request), request.path("webhook"))));
  }

  private static EndpointBuilder scoped(EndpointBuilder endpoint) {
    return endpoint
        .allow(Role.DOMAIN_ADMIN, DomainSource.QUERY)
        .query(
            Parameter.text("domain", "The webhook's domain; missing for the operator's webhooks"));
  }

  private static Owner owner(AdminRequest request) {
    return request.queryDomain().map(Owner::new).orElse(Owner.OPERATOR);
  }

  private CompletionStage<List<WebhookInfo>> list(AdminRequest request) {
    return webhooks
        .get()
        .list(owner(request))
        .thenApply(
            all ->
                request.caller().isReadOnly()
                    ? all.stream().map(WebhookInfo::withoutPath).toList()
                    : all);
  }

  private CompletionStage<WebhookSecret> add(AdminRequest request) {
    WebhookRequest body = request.body(WebhookRequest.class);
    String url = body.url().orElseThrow(() -> new IllegalArgumentException("'url' is missing"));
    return webhooks
        .get()
        .add(owner(request), url, body.events().orElse(List.of()))
        .thenApply(
            added -> {
              request.audit("webhook", added.id());
              // The path and the query may contain a token.
              request.audit("host", URI.create(url).getHost());
              return added;
            });
  }

  private CompletionStage<WebhookTestResult> test(AdminRequest request) {
    return webhooks
        .get()
        .test(owner(request), request.path("webhook"))
        .thenApply(result -> new WebhookTestResult(result.isDelivered(), result.description()));
  }
}
