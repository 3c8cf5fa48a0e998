package dev.staffetta.cli.client;

import dev.staffetta.admin.endpoint.AdminJson;
import dev.staffetta.store.fileerasure.ErasureStatus;
import java.net.http.HttpRequest.BodyPublishers;
import java.time.Duration;
import java.util.Optional;

/** The admin API's calls for erasing purged data from all files. */
public final class ErasureClient {
  private static final String PATH = "/v1/store/erasure";
  private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(3);

  private final AdminConnection connection;

  ErasureClient(AdminConnection connection) {
    this.connection = connection;
  }

  public ErasureStatus request() throws CommandFailedException {
    try {
      return parse(connection.call("POST", PATH));
    } catch (CommandFailedException e) {
      throw AdminConnection.explainMissingRoute(e);
    }
  }

  public ErasureStatus status() throws CommandFailedException {
    return parse(connection.call("GET", PATH));
  }

  /** Empty if the node runs the previous release, or would have to wait for partition 0. */
  public Optional<ErasureStatus> statusIfAvailable() {
    try {
      return Optional.of(
          parse(connection.call("GET", PATH, BodyPublishers.noBody(), STATUS_TIMEOUT)));
    } catch (CommandFailedException unavailable) {
      return Optional.empty();
    }
  }

  private static ErasureStatus parse(String response) {
    return AdminJson.readResponse(response, ErasureStatus.class);
  }
}
