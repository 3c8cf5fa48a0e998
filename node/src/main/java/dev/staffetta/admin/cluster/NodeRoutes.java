package dev.staffetta.admin.cluster;

import dev.staffetta.admin.endpoint.AdminRequest;
import dev.staffetta.admin.endpoint.Endpoint;
import dev.staffetta.admin.endpoint.Parameter;
import dev.staffetta.store.clock.ClockGuard;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Admin API routes for the cluster and its nodes. All are for operators only. */
public final class NodeRoutes {
  private final AdminOperations operations;

  public NodeRoutes(AdminOperations operations) {
    this.operations = operations;
  }

  public List<Endpoint> endpoints() {
    return List.of(
        Endpoint.get("/v1/status", "getStatus", "Show nodes, partitions, listeners and the queue")
            .returns(ClusterStatus.class, request -> operations.status()),
        Endpoint.post("/v1/tls-reload", "reloadTls", "Reload this node's certificate files")
            .returns(
                ReloadedTls.class, request -> operations.reloadTls().thenApply(ReloadedTls::new)),
        Endpoint.post("/v1/clock/confirm", "confirmClock", "Accept this node's clock as correct")
            .returns(ConfirmedClock.class, request -> confirmClock()),
        Endpoint.post("/v1/store/verify", "verifyStore", "Start to verify the replicas")
            .query(Parameter.number("partition", "Only this partition"))
            .returns(
                VerificationRounds.class,
                request -> operations.verifyStore(request.integer("partition"))),
        Endpoint.post("/v1/store/split", "splitStore", "Start to split partitions")
            .query(
                Parameter.number(
                    "to", "The number of partitions to reach; default: the next doubling"))
            .returns(SplitTarget.class, request -> operations.splitStore(request.integer("to"))),
        Endpoint.post("/v1/invitations", "inviteNode", "Create an invitation for setup --join")
            .query(Parameter.text("name", "The name of the new node"))
            .returns(NodeInvitation.class, request -> operations.inviteNode(request.query("name"))),
        Endpoint.post("/v1/nodes/{node}/drain", "drainNode", "Move leadership off a node")
            .returns(NodeChanged.class, request -> change(request, NodeChange.DRAIN, false)),
        Endpoint.post("/v1/nodes/{node}/resume", "resumeNode", "Return a node to service")
            .returns(NodeChanged.class, request -> change(request, NodeChange.RESUME, false)),
        Endpoint.delete(
                "/v1/nodes/{node}",
                "removeNode",
                "Rebuild a node's replicas elsewhere and remove it")
            .query(Parameter.flag("force", "Even if too few replicas remain"))
            .returns(
                NodeChanged.class,
                request -> change(request, NodeChange.REMOVE, request.flag("force"))));
  }

  private CompletionStage<NodeChanged> change(
      AdminRequest request, NodeChange change, boolean force) {
    return operations.changeNode(request.path("node"), change, force).thenApply(NodeChanged::new);
  }

  /** Runs asynchronously, because confirming the clock writes a file. */
  private CompletionStage<ConfirmedClock> confirmClock() {
    ClockGuard clock = operations.services().supplier(ClockGuard.class).get();
    return CompletableFuture.supplyAsync(clock::confirm)
        .thenApply(time -> new ConfirmedClock(time.truncatedTo(ChronoUnit.SECONDS).toString()));
  }

  /** The time that was accepted, in UTC. */
  record ConfirmedClock(String time) {}

  /** Names the certificate that is now in use. */
  record ReloadedTls(String tls) {}

  /** Says what is being done with a node. */
  record NodeChanged(String message) {}
}
