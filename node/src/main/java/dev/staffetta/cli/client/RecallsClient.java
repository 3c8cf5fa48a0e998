package dev.staffetta.cli.client;

import static dev.staffetta.cli.client.AdminConnection.segment;

import dev.staffetta.admin.domain.RecallRoutes.NewRecall;
import dev.staffetta.admin.domain.RecallRoutes.RecallInfo;
import dev.staffetta.admin.domain.RecallRoutes.RecallList;
import dev.staffetta.admin.endpoint.AdminJson;
import java.net.http.HttpRequest.BodyPublishers;

/** The admin API client for a domain's recalls. */
public final class RecallsClient {
  private final AdminConnection connection;

  RecallsClient(AdminConnection connection) {
    this.connection = connection;
  }

  public RecallList list(String domain) throws CommandFailedException {
    return AdminJson.readResponse(connection.call("GET", path(domain)), RecallList.class);
  }

  public RecallInfo search(String domain, NewRecall request) throws CommandFailedException {
    return parse(
        connection.call("POST", path(domain), BodyPublishers.ofString(AdminJson.write(request))));
  }

  public RecallInfo get(String domain, String id) throws CommandFailedException {
    return parse(connection.call("GET", path(domain) + "/" + segment(id)));
  }

  public RecallInfo confirm(String domain, String id) throws CommandFailedException {
    return parse(connection.call("POST", path(domain) + "/" + segment(id) + "/confirm"));
  }

  public RecallInfo undo(String domain, String id) throws CommandFailedException {
    return parse(connection.call("POST", path(domain) + "/" + segment(id) + "/undo"));
  }

  private static String path(String domain) {
    return "/v1/domains/" + segment(domain) + "/recalls";
  }

  private static RecallInfo parse(String response) {
    return AdminJson.readResponse(response, RecallInfo.class);
  }
}
