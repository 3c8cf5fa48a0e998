package dev.staffetta.cli;

import static dev.staffetta.cli.AdminConnection.query;
import static dev.staffetta.cli.AdminConnection.segment;

import dev.staffetta.admin.AdminJson;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The admin API client for aliases and account forwarding. */
final class AdminAddresses {
  private final AdminConnection node;

  AdminAddresses(AdminConnection node) {
    this.node = node;
  }

  /** An alias and where it leads. */
  record Alias(String address, List<String> targets) {}

  List<Alias> aliases(Optional<String> domain) throws CommandFailure {
    String answer = node.call("GET", "/v1/aliases" + query(domain));
    return List.of(AdminJson.read(answer, Alias[].class));
  }

  /** Leads an address to these and nobody else. */
  void setAlias(String address, List<String> targets) throws CommandFailure {
    node.call("PUT", "/v1/aliases/" + segment(address), Map.of("targets", targets));
  }

  /** Leads an address to these too; tells where all it leads now. */
  Alias addAlias(String address, List<String> targets) throws CommandFailure {
    String path = "/v1/aliases/" + segment(address);
    return AdminJson.read(node.call("POST", path, Map.of("targets", targets)), Alias.class);
  }

  void removeAlias(String address) throws CommandFailure {
    node.call("DELETE", "/v1/aliases/" + segment(address));
  }

  /**
   * An account whose mail goes elsewhere.
   *
   * @param keep whether a copy stays
   */
  record Forward(String address, List<String> targets, boolean keep) {}

  List<Forward> forwards(Optional<String> domain) throws CommandFailure {
    String answer = node.call("GET", "/v1/forwards" + query(domain));
    return List.of(AdminJson.read(answer, Forward[].class));
  }

  /**
   * Sends an account's mail elsewhere.
   *
   * @param replaces whether it goes no more to where it went
   */
  void forward(String address, List<String> targets, boolean keeps, boolean replaces)
      throws CommandFailure {
    String path = "/v1/forwards/" + segment(address);
    node.call(replaces ? "PUT" : "POST", path, Map.of("targets", targets, "keep", keeps));
  }

  void endForward(String address) throws CommandFailure {
    node.call("DELETE", "/v1/forwards/" + segment(address));
  }
}
