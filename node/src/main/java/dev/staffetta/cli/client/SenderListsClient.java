package dev.staffetta.cli.client;

import static dev.staffetta.cli.client.AdminConnection.segment;

import dev.staffetta.admin.endpoint.AdminJson;
import java.util.List;
import java.util.Map;

/** The admin API client for the allow and block lists of accounts, or of domains. */
public final class SenderListsClient {
  private final AdminConnection connection;
  private final String collection;

  SenderListsClient(AdminConnection connection, String collection) {
    this.connection = connection;
    this.collection = collection;
  }

  /** The allowed and blocked senders, as addresses or domains. */
  public record Lists(List<String> allowed, List<String> blocked) {}

  public Lists lists(String owner) throws CommandFailedException {
    return AdminJson.readResponse(connection.call("GET", path(owner)), Lists.class);
  }

  public void allow(String owner, String sender) throws CommandFailedException {
    connection.call("PUT", path(owner) + "/" + segment(sender), Map.of("list", "allowed"));
  }

  public void block(String owner, String sender) throws CommandFailedException {
    connection.call("PUT", path(owner) + "/" + segment(sender), Map.of("list", "blocked"));
  }

  public void remove(String owner, String sender) throws CommandFailedException {
    connection.call("DELETE", path(owner) + "/" + segment(sender));
  }

  private String path(String owner) {
    return "/v1/" + collection + "/" + segment(owner) + "/senders";
  }
}
