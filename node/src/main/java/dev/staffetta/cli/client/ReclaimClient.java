package dev.staffetta.cli.client;

import dev.staffetta.admin.endpoint.AdminJson;
import dev.staffetta.admin.reclaim.ReclaimOptions;
import dev.staffetta.admin.reclaim.ReclaimStatus;
import java.net.http.HttpRequest.BodyPublishers;

/** The admin API's calls for freeing disk space. */
public final class ReclaimClient {
  private static final String PATH = "/v1/store/reclaim";

  private final AdminConnection connection;

  ReclaimClient(AdminConnection connection) {
    this.connection = connection;
  }

  public ReclaimStatus start(ReclaimOptions options) throws CommandFailedException {
    try {
      return parse(
          connection.call("POST", PATH, BodyPublishers.ofString(AdminJson.write(options))));
    } catch (CommandFailedException e) {
      throw AdminConnection.explainMissingRoute(e);
    }
  }

  public ReclaimStatus status(String id) throws CommandFailedException {
    return parse(connection.call("GET", PATH + "/" + AdminConnection.segment(id)));
  }

  private static ReclaimStatus parse(String response) {
    return AdminJson.readResponse(response, ReclaimStatus.class);
  }
}
