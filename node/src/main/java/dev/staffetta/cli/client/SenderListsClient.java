package dev.staffetta.cli.client;

import static dev.staffetta.cli.client.AdminConnection.segment;

import dev.staffetta.admin.endpoint.AdminJson;
import java.util.List;
import java.util.Map;

/** The admin API client for an account's allow and block lists. */
public final class SenderListsClient {
  private final AdminConnection node;

  SenderListsClient(AdminConnection node) {
    this.node = node;
  }

  /** Addresses and domains. */
  public record Lists(List<String> allowed, List<String> blocked) {}

  public Lists lists(String account) throws CommandFailedException {
    return AdminJson.readResponse(node.call("GET", path(account)), Lists.class);
  }

  public void allow(String account, String sender) throws CommandFailedException {
    node.call("PUT", path(account) + "/" + segment(sender), Map.of("list", "allowed"));
  }

  public void block(String account, String sender) throws CommandFailedException {
    node.call("PUT", path(account) + "/" + segment(sender), Map.of("list", "blocked"));
  }

  public void remove(String account, String sender) throws CommandFailedException {
    node.call("DELETE", path(account) + "/" + segment(sender));
  }

  private static String path(String account) {
    return "/v1/accounts/" + segment(account) + "/senders";
  }
}
