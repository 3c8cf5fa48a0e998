package dev.staffetta.cli.client;

import static dev.staffetta.cli.client.AdminConnection.segment;

import dev.staffetta.admin.endpoint.AdminJson;
import java.util.List;
import java.util.Map;

/** The admin API client for an account's allow and block lists. */
public final class SenderListsClient {
  private final AdminConnection connection;

  SenderListsClient(AdminConnection connection) {
    this.connection = connection;
  }

  /** An account's allowed and blocked senders, as addresses or domains. */
  public record Lists(List<String> allowed, List<String> blocked) {}

  public Lists lists(String account) throws CommandFailedException {
    return AdminJson.readResponse(connection.call("GET", path(account)), Lists.class);
  }

  public void allow(String account, String sender) throws CommandFailedException {
    connection.call("PUT", path(account) + "/" + segment(sender), Map.of("list", "allowed"));
  }

  public void block(String account, String sender) throws CommandFailedException {
    connection.call("PUT", path(account) + "/" + segment(sender), Map.of("list", "blocked"));
  }

  public void remove(String account, String sender) throws CommandFailedException {
    connection.call("DELETE", path(account) + "/" + segment(sender));
  }

  private static String path(String account) {
    return "/v1/accounts/" + segment(account) + "/senders";
  }
}
