package dev.staffetta.cli;

import static dev.staffetta.cli.AdminConnection.segment;

import dev.staffetta.admin.AdminJson;
import java.util.List;
import java.util.Map;

/** The admin API client for an account's Sieve scripts. */
final class AdminRules {
  private final AdminConnection node;

  AdminRules(AdminConnection node) {
    this.node = node;
  }

  /**
   * A script that is kept.
   *
   * @param size in octets
   */
  record Kept(String name, boolean active, int size) {}

  /** The same with its text. */
  record Shown(String name, boolean active, String text) {}

  List<Kept> list(String account) throws CommandFailure {
    return List.of(AdminJson.read(node.call("GET", rulesOf(account)), Kept[].class));
  }

  Shown show(String account, String name) throws CommandFailure {
    return AdminJson.read(node.call("GET", rulesOf(account, name)), Shown.class);
  }

  void put(String account, String name, String text) throws CommandFailure {
    node.call("PUT", rulesOf(account, name), Map.of("text", text));
  }

  void remove(String account, String name) throws CommandFailure {
    node.call("DELETE", rulesOf(account, name));
  }

  void activate(String account, String name) throws CommandFailure {
    node.call("PUT", activeOf(account), Map.of("name", name));
  }

  void turnOff(String account) throws CommandFailure {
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
