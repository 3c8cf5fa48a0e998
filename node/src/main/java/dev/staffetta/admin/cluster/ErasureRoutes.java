package dev.staffetta.admin.cluster;

import dev.staffetta.admin.endpoint.Endpoint;
import dev.staffetta.store.fileerasure.ErasureStatus;
import dev.staffetta.store.fileerasure.FileErasure;
import java.util.List;
import java.util.function.Supplier;

/** Admin API routes for erasing purged data from all files. All are for operators only. */
public record ErasureRoutes(Supplier<FileErasure> erasure) {
  public List<Endpoint> endpoints() {
    return List.of(
        Endpoint.get(
                "/v1/store/erasure",
                "getErasure",
                "Show up to when purged data is gone from all files")
            .returns(ErasureStatus.class, request -> erasure.get().status()),
        Endpoint.post(
                "/v1/store/erasure",
                "eraseFiles",
                "Start to erase all purged data from the files of all nodes")
            .returns(ErasureStatus.class, request -> erasure.get().request()));
  }
}
