package dev.staffetta.admin.diagnostics;

import dev.staffetta.admin.endpoint.Endpoint;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The admin API route for the support bundle. It is for operators only, and is audited. */
public record SupportBundleRoutes(Supplier<SupportBundle> bundle) {
  public List<Endpoint> endpoints() {
    return List.of(
        Endpoint.get(
                "/v1/support-bundle",
                "getSupportBundle",
                "Download the logs, status, metrics, threads and settings of all nodes")
            .sensitive()
            .streams(
                "application/zip",
                request -> CompletableFuture.completedStage(bundle.get().archive())));
  }
}
