package dev.staffetta.cli.client;

import static dev.staffetta.cli.client.AdminConnection.parameter;
import static dev.staffetta.cli.client.AdminConnection.query;
import static dev.staffetta.cli.client.AdminConnection.segment;

import com.fasterxml.jackson.databind.JsonNode;
import dev.staffetta.admin.cluster.ClusterStatus;
import dev.staffetta.admin.cluster.NodeInvitation;
import dev.staffetta.admin.cluster.SplitTarget;
import dev.staffetta.admin.cluster.VerificationRounds;
import dev.staffetta.admin.endpoint.AdminJson;
import java.net.URI;
import java.util.Optional;
import java.util.stream.Stream;

/** The client of one node's admin API, used by the commands. */
public final class AdminClient {
  private final AdminConnection node;

  public AdminClient(URI node, String token) {
    this.node = new AdminConnection(node, token);
  }

  public URI url() {
    return node.url();
  }

  public DomainsClient domains() {
    return new DomainsClient(node);
  }

  public AccountsClient accounts() {
    return new AccountsClient(node);
  }

  public UndeleteClient undelete() {
    return new UndeleteClient(node);
  }

  public SieveScriptsClient rules() {
    return new SieveScriptsClient(node);
  }

  public SenderListsClient senders() {
    return new SenderListsClient(node);
  }

  public AliasesClient addresses() {
    return new AliasesClient(node);
  }

  public AccessClient access() {
    return new AccessClient(node);
  }

  public SharingClient sharing() {
    return new SharingClient(node);
  }

  public IdentitiesClient identities() {
    return new IdentitiesClient(node);
  }

  public MigrationClient migration(String address) {
    return new MigrationClient(node, address);
  }

  public PolicyClient policy() {
    return new PolicyClient(node);
  }

  public QueueClient queue() {
    return new QueueClient(node);
  }

  /** Whether somebody answers there. */
  public boolean isAlive() {
    return node.isOk("/alive");
  }

  /** Whether the node takes mail. */
  public boolean isReady() {
    return node.isOk("/ready");
  }

  /** The status once the node has its place in its cluster; until then nothing. */
  public Optional<ClusterStatus> statusOnceStarted() throws CommandFailedException {
    if (!isAlive()) {
      return Optional.empty();
    }
    try {
      return Optional.of(status())
          .filter(s -> s.nodes().stream().noneMatch(node -> node.state().equals("starting")));
    } catch (CommandFailedException e) {
      if (isAlive()) {
        throw e;
      }
      return Optional.empty();
    }
  }

  public ClusterStatus status() throws CommandFailedException {
    return AdminJson.readResponse(node.call("GET", "/v1/status"), ClusterStatus.class);
  }

  /** Wants something else of a node; a line that says what is being done. */
  public String drainNode(String name) throws CommandFailedException {
    return message(node.call("POST", "/v1/nodes/" + segment(name) + "/drain"));
  }

  public String resumeNode(String name) throws CommandFailedException {
    return message(node.call("POST", "/v1/nodes/" + segment(name) + "/resume"));
  }

  public String removeNode(String name, boolean force) throws CommandFailedException {
    String path = "/v1/nodes/" + segment(name) + "?force=" + force;
    return message(node.call("DELETE", path));
  }

  /** Lets a machine become a node of this name, or of one that is chosen. */
  public NodeInvitation inviteNode(Optional<String> name) throws CommandFailedException {
    String path = "/v1/invitations" + query(Stream.of(parameter("name", name)));
    return AdminJson.readResponse(node.call("POST", path), NodeInvitation.class);
  }

  /** Starts the verification of one partition, or of all. */
  public VerificationRounds verifyStore(Optional<Integer> partition) throws CommandFailedException {
    String path =
        "/v1/store/verify"
            + query(Stream.of(parameter("partition", partition.map(String::valueOf))));
    return AdminJson.readResponse(node.call("POST", path), VerificationRounds.class);
  }

  /** Starts to split partitions, up to a number or to the next doubling. */
  public SplitTarget splitStore(Optional<Integer> target) throws CommandFailedException {
    String path =
        "/v1/store/split" + query(Stream.of(parameter("to", target.map(String::valueOf))));
    return AdminJson.readResponse(node.call("POST", path), SplitTarget.class);
  }

  private static String message(String answer) {
    return AdminJson.readResponse(answer, JsonNode.class).path("message").asText();
  }

  public String reloadTls() throws CommandFailedException {
    return AdminJson.readResponse(node.call("POST", "/v1/tls-reload"), JsonNode.class)
        .path("tls")
        .asText();
  }

  /** Returns the time that the node accepted. */
  public String confirmClock() throws CommandFailedException {
    return AdminJson.readResponse(node.call("POST", "/v1/clock/confirm"), JsonNode.class)
        .path("time")
        .asText();
  }

  AdminConnection connection() {
    return node;
  }
}
