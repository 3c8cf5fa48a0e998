package dev.staffetta.admin.reclaim;

import dev.staffetta.admin.endpoint.Endpoint;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Admin API routes for freeing disk space. All are for operators only. */
public record ReclaimRoutes(Supplier<ClusterReclaimer> reclaimer) {
  public List<Endpoint> endpoints() {
    return List.of(
        Endpoint.post("/v1/store/reclaim", "reclaimSpace", "Start to free disk space on all nodes")
            .body(ReclaimOptions.class, "dryRun", "purgeDeleted", "compactAbove")
            .returns(
                ReclaimStatus.class,
                request ->
                    CompletableFuture.completedStage(
                        reclaimer.get().start(request.body(ReclaimOptions.class)))),
        Endpoint.get(
                "/v1/store/reclaim/{id}",
                "getReclaim",
                "Show the progress of a reclaim that this node started")
            .returns(
                ReclaimStatus.class,
                request ->
                    CompletableFuture.completedStage(reclaimer.get().status(request.path("id")))));
  }
}
