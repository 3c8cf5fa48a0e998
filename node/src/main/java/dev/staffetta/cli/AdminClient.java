package dev.staffetta.cli;

import static dev.staffetta.cli.AdminConnection.parameter;
import static dev.staffetta.cli.AdminConnection.query;
import static dev.staffetta.cli.AdminConnection.segment;

import com.fasterxml.jackson.databind.JsonNode;
import dev.staffetta.admin.AdminJson;
import dev.staffetta.admin.ClusterStatus;
import dev.staffetta.admin.InvitedNode;
import java.net.URI;
import java.util.Optional;
import java.util.stream.Stream;

/** The client of one node's admin API, used by the commands. */
final class AdminClient {
  private final AdminConnection node;

  AdminClient(URI node, String token) {
    this.node = new AdminConnection(node, token);
  }

  URI url() {
    return node.url();
  }

  AdminDomains domains() {
    return new AdminDomains(node);
  }

  AdminAccounts accounts() {
    return new AdminAccounts(node);
  }

  AdminRules rules() {
    return new AdminRules(node);
  }

  AdminAddresses addresses() {
    return new AdminAddresses(node);
  }

  AdminQueue queue() {
    return new AdminQueue(node);
  }

  /** Whether somebody answers there. */
  boolean isAlive() {
    return node.isOk("/alive");
  }

  /** Whether the node takes mail. */
  boolean isReady() {
    return node.isOk("/ready");
  }

  /** The status once the node has its place in its cluster; until then nothing. */
  Optional<ClusterStatus> statusOnceStarted() throws CommandFailure {
    if (!isAlive()) {
      return Optional.empty();
    }
    try {
      return Optional.of(status())
          .filter(s -> s.nodes().stream().noneMatch(node -> node.state().equals("starting")));
    } catch (CommandFailure e) {
      if (isAlive()) {
        throw e;
      }
      return Optional.empty();
    }
  }

  ClusterStatus status() throws CommandFailure {
    return AdminJson.read(node.call("GET", "/v1/status"), ClusterStatus.class);
  }

  /** Wants something else of a node; a line that says what is being done. */
  String drainNode(String name) throws CommandFailure {
    return message(node.call("POST", "/v1/nodes/" + segment(name) + "/drain"));
  }

  String resumeNode(String name) throws CommandFailure {
    return message(node.call("POST", "/v1/nodes/" + segment(name) + "/resume"));
  }

  String removeNode(String name, boolean force) throws CommandFailure {
    String path = "/v1/nodes/" + segment(name) + "?force=" + force;
    return message(node.call("DELETE", path));
  }

  /** Lets a machine become a node of this name, or of one that is chosen. */
  InvitedNode inviteNode(Optional<String> name) throws CommandFailure {
    String path = "/v1/invitations" + query(Stream.of(parameter("name", name)));
    return AdminJson.read(node.call("POST", path), InvitedNode.class);
  }

  private static String message(String answer) {
    return AdminJson.read(answer, JsonNode.class).path("message").asText();
  }

  String reloadTls() throws CommandFailure {
    return AdminJson.read(node.call("POST", "/v1/tls-reload"), JsonNode.class).path("tls").asText();
  }
}
