package dev.staffetta.cli.client;

import dev.staffetta.admin.endpoint.AdminJson;
import dev.staffetta.upgrade.UpgradeStatus;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.Optional;

/** The admin API's calls for finalizing an upgrade. */
public final class UpgradeClient {
  private static final String PATH = "/v1/upgrade";

  private final AdminConnection connection;

  UpgradeClient(AdminConnection connection) {
    this.connection = connection;
  }

  public UpgradeStatus status() throws CommandFailedException {
    return call("GET", PATH);
  }

  /** Empty if the node runs the previous release, or would have to wait for partition 0. */
  public Optional<UpgradeStatus> statusIfAvailable() {
    try {
      return Optional.of(
          parse(
              connection.call(
                  "GET", PATH, HttpRequest.BodyPublishers.noBody(), Duration.ofSeconds(3))));
    } catch (CommandFailedException unavailable) {
      return Optional.empty();
    }
  }

  public UpgradeStatus finalizeUpgrade() throws CommandFailedException {
    return call("POST", PATH + "/finalize");
  }

  public UpgradeStatus hold() throws CommandFailedException {
    return call("POST", PATH + "/hold");
  }

  public UpgradeStatus resume() throws CommandFailedException {
    return call("POST", PATH + "/resume");
  }

  private UpgradeStatus call(String method, String path) throws CommandFailedException {
    try {
      return parse(connection.call(method, path));
    } catch (CommandFailedException e) {
      throw AdminConnection.explainMissingRoute(e);
    }
  }

  private static UpgradeStatus parse(String response) {
    return AdminJson.readResponse(response, UpgradeStatus.class);
  }
}
