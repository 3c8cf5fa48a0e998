package dev.staffetta.node.cli.client;

import dev.staffetta.admin.cluster.ClusterStatus;
import dev.staffetta.admin.cluster.HealthRoutes;
import dev.staffetta.admin.cluster.NodeRoutes;
import dev.staffetta.admin.endpoint.AdminJson;
import dev.staffetta.admin.endpoint.Operation;
import dev.staffetta.admin.endpoint.OperationBuilder;
import dev.staffetta.admin.endpoint.Payload;
import java.net.URI;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/**
 * The client of one node's admin API, used by the commands. Thread-safe.
 *
 * <pre>{@code
 * HoldInfo hold = client.call(HoldRoutes.DISCARD_HELD_MAIL, body, sender);
 * HoldPage page = client.request(HoldRoutes.LIST_HOLDS).query("domain", domain).send();
 * }</pre>
 *
 * <p>The last arguments are the values of the path's parameters, in order and not yet escaped.
 */
public final class AdminClient {
  private final AdminConnection connection;

  public AdminClient(URI url, String token) {
    this(url, token, Optional.empty());
  }

  /** Without {@code trust}, the system's CAs are trusted. */
  AdminClient(URI url, String token, Optional<SSLContext> trust) {
    this.connection = new AdminConnection(url, token, trust);
  }

  /** Ends the threads of all clients. At its exit, Java would wait 300 ms for them. */
  public static void closeAll() {
    AdminConnection.closeAll();
  }

  public URI url() {
    return connection.url();
  }

  /** Calls an operation that takes no body. */
  public <R> R call(Operation<Void, R> operation, String... pathValues) {
    return request(operation, pathValues).send();
  }

  /** Calls an operation with its body. */
  public <B, R> R call(Operation<B, R> operation, B body, String... pathValues) {
    return request(operation, body, pathValues).send();
  }

  /** Prepares a call without a body, to add query parameters or a timeout. */
  public <R> AdminCall<R> request(Operation<Void, R> operation, String... pathValues) {
    return new AdminCall<>(connection, operation, List.of(pathValues), BodyPublishers.noBody());
  }

  /** Prepares a call with a body, to add query parameters or a timeout. */
  public <B, R> AdminCall<R> request(Operation<B, R> operation, B body, String... pathValues) {
    return new AdminCall<>(
        connection, operation, List.of(pathValues), encode(operation.request(), body));
  }

  /** Prepares to read all pages of a {@link OperationBuilder#paged} operation. */
  public <T> PagedList<T> list(Operation<Void, List<T>> operation) {
    return new PagedList<>(request(operation));
  }

  public MigrationClient migration(String address) {
    return new MigrationClient(this, address);
  }

  /** Whether the node responds to the liveness check. */
  public boolean isAlive() {
    return connection.isOk(HealthRoutes.CHECK_ALIVE.path().toString());
  }

  /** Whether the node is ready to accept mail. */
  public boolean isReady() {
    return connection.isOk(HealthRoutes.CHECK_READY.path().toString());
  }

  /** The cluster's status; empty while the node is unreachable or a node is still starting. */
  public Optional<ClusterStatus> statusOnceStarted() {
    if (!isAlive()) {
      return Optional.empty();
    }
    try {
      return Optional.of(status())
          .filter(s -> s.nodes().stream().noneMatch(node -> node.state().equals("starting")));
    } catch (CommandFailedException e) {
      if (isAlive()) {
        throw e;
      }
      return Optional.empty();
    }
  }

  public ClusterStatus status() {
    return call(NodeRoutes.GET_STATUS);
  }

  AdminConnection connection() {
    return connection;
  }

  private static BodyPublisher encode(Payload declared, Object body) {
    if (declared instanceof Payload.Bytes) {
      return (BodyPublisher) body;
    }
    return BodyPublishers.ofString(
        declared instanceof Payload.Text ? (String) body : AdminJson.write(body));
  }
}
