package dev.staffetta.cli.client;

import static dev.staffetta.cli.client.AdminConnection.segment;

import dev.staffetta.admin.endpoint.AdminJson;
import java.util.List;
import java.util.Map;

/** The admin API client for an account's Sieve scripts. */
public final class SieveScriptsClient {
  private final AdminConnection node;

  SieveScriptsClient(AdminConnection node) {
    this.node = node;
  }

  /**
   * A script that is kept.
   *
   * @param size in octets
   */
  public record ScriptSummary(String name, boolean active, int size) {}

  /** The same with its text. */
  public record ScriptDetails(String name, boolean active, String text) {}

  public List<ScriptSummary> list(String account) throws CommandFailedException {
    return List.of(
        AdminJson.readResponse(node.call("GET", rulesOf(account)), ScriptSummary[].class));
  }

  public ScriptDetails show(String account, String name) throws CommandFailedException {
    return AdminJson.readResponse(node.call("GET", rulesOf(account, name)), ScriptDetails.class);
  }

  public void put(String account, String name, String text) throws CommandFailedException {
    node.call("PUT", rulesOf(account, name), Map.of("text", text));
  }

  public void remove(String account, String name) throws CommandFailedException {
    node.call("DELETE", rulesOf(account, name));
  }

  public void activate(String account, String name) throws CommandFailedException {
    node.call("PUT", activeOf(account), Map.of("name", name));
  }

  public void deactivate(String account) throws CommandFailedException {
    node.call("DELETE", activeOf(account));
  }

  private static String rulesOf(String account) {
    return "/v1/accounts/" + segment(account) + "/rules";
  }

  private static String rulesOf(String account, String name) {
    return rulesOf(account) + "/" + segment(name);
  }

  private static String activeOf(String account) {
    return "/v1/accounts/" + segment(account) + "/active-rules";
  }
}
