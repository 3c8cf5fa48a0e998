package dev.staffetta.admin.cluster;

import dev.staffetta.admin.endpoint.DomainSource;
import dev.staffetta.admin.endpoint.Endpoint;
import dev.staffetta.admin.endpoint.Parameter;
import dev.staffetta.admin.endpoint.Payload;
import dev.staffetta.admin.endpoint.Role;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCode;
import org.apache.pekko.http.javadsl.model.StatusCodes;

/** Admin API routes for load balancers and monitoring. */
public final class HealthRoutes {
  /** Prometheus reads this content type, which has no version, as its text format 0.0.4. */
  private static final Payload TEXT = new Payload.Text("text/plain");

  private final AdminOperations operations;
  private final Supplier<CompletionStage<String>> metrics;

  public HealthRoutes(AdminOperations operations, Supplier<CompletionStage<String>> metrics) {
    this.operations = operations;
    this.metrics = metrics;
  }

  public List<Endpoint> endpoints() {
    return List.of(
        Endpoint.get("/alive", "checkAlive", "Liveness check")
            .allow(Role.ANYONE, DomainSource.NONE)
            .responds(TEXT, request -> text(StatusCodes.OK, "alive\n")),
        Endpoint.get(
                "/ready",
                "checkReady",
                "Readiness check; 503 while clients should use another node")
            .query(
                Parameter.flag(
                    "reading", "Ready with a nearly full disk even if another node has room"))
            .allow(Role.ANYONE, DomainSource.NONE)
            .responds(
                TEXT,
                request ->
                    (request.flag("reading") ? operations.isReadable() : operations.isReady())
                        ? text(StatusCodes.OK, "ready\n")
                        : text(StatusCodes.SERVICE_UNAVAILABLE, "not ready\n")),
        Endpoint.get("/metrics", "getMetrics", "This node's Prometheus metrics")
            .allow(Role.MONITOR, DomainSource.NONE)
            .responds(
                TEXT, request -> metrics.get().thenCompose(page -> text(StatusCodes.OK, page))));
  }

  private static CompletionStage<HttpResponse> text(StatusCode status, String text) {
    return CompletableFuture.completedStage(
        HttpResponse.create().withStatus(status).withEntity(text));
  }
}
