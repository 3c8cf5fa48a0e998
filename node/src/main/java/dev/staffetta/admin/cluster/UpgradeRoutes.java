package dev.staffetta.admin.cluster;

import dev.staffetta.admin.endpoint.Endpoint;
import dev.staffetta.upgrade.UpgradeService;
import dev.staffetta.upgrade.UpgradeStatus;
import java.util.List;
import java.util.function.Supplier;

/** Admin API routes for finalizing an upgrade. All are for operators only. */
public record UpgradeRoutes(Supplier<UpgradeService> upgrade) {
  public List<Endpoint> endpoints() {
    return List.of(
        Endpoint.get("/v1/upgrade", "getUpgrade", "Show whether the upgrade is finalized")
            .returns(UpgradeStatus.class, request -> upgrade.get().status()),
        Endpoint.post(
                "/v1/upgrade/finalize",
                "finalizeUpgrade",
                "Turn the new features on; nodes can then no longer roll back")
            .returns(UpgradeStatus.class, request -> upgrade.get().finalizeUpgrade()),
        Endpoint.post("/v1/upgrade/hold", "holdUpgrade", "Turn automatic finalization off")
            .returns(UpgradeStatus.class, request -> upgrade.get().hold()),
        Endpoint.post(
                "/v1/upgrade/resume",
                "resumeUpgrade",
                "End a hold, and start the waiting period again")
            .returns(UpgradeStatus.class, request -> upgrade.get().resume()));
  }
}
