package dev.staffetta.cli.client;

import static dev.staffetta.cli.client.AdminConnection.segment;

import dev.staffetta.admin.endpoint.AdminJson;
import java.util.List;
import java.util.Map;

/** The admin API client for an account's Sieve scripts. */
public final class SieveScriptsClient {
  private final AdminConnection connection;

  SieveScriptsClient(AdminConnection connection) {
    this.connection = connection;
  }

  /**
   * A stored script, without its text.
   *
   * @param size in bytes
   */
  public record ScriptSummary(String name, boolean active, int size) {}

  /** A stored script with its text. */
  public record ScriptDetails(String name, boolean active, String text) {}

  public List<ScriptSummary> list(String account) throws CommandFailedException {
    return List.of(
        AdminJson.readResponse(
            connection.call("GET", scriptsPath(account)), ScriptSummary[].class));
  }

  public ScriptDetails show(String account, String name) throws CommandFailedException {
    return AdminJson.readResponse(
        connection.call("GET", scriptsPath(account, name)), ScriptDetails.class);
  }

  public void put(String account, String name, String text) throws CommandFailedException {
    connection.call("PUT", scriptsPath(account, name), Map.of("text", text));
  }

  public void remove(String account, String name) throws CommandFailedException {
    connection.call("DELETE", scriptsPath(account, name));
  }

  public void activate(String account, String name) throws CommandFailedException {
    connection.call("PUT", activeScriptPath(account), Map.of("name", name));
  }

  public void deactivate(String account) throws CommandFailedException {
    connection.call("DELETE", activeScriptPath(account));
  }

  private static String scriptsPath(String account) {
    return "/v1/accounts/" + segment(account) + "/rules";
  }

  private static String scriptsPath(String account, String name) {
    return scriptsPath(account) + "/" + segment(name);
  }

  private static String activeScriptPath(String account) {
    return "/v1/accounts/" + segment(account) + "/active-rules";
  }
}
