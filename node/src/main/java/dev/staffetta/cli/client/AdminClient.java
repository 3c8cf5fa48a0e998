package dev.staffetta.cli.client;

import static dev.staffetta.cli.client.AdminConnection.parameter;
import static dev.staffetta.cli.client.AdminConnection.query;
import static dev.staffetta.cli.client.AdminConnection.segment;

import com.fasterxml.jackson.databind.JsonNode;
import dev.staffetta.admin.cluster.ClusterStatus;
import dev.staffetta.admin.cluster.NodeInvitation;
import dev.staffetta.admin.cluster.SecretsStatus;
import dev.staffetta.admin.cluster.SendingAddressRoutes;
import dev.staffetta.admin.cluster.SplitTarget;
import dev.staffetta.admin.cluster.VerificationRounds;
import dev.staffetta.admin.endpoint.AdminJson;
import dev.staffetta.dnsrecords.SendingAddressReport;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpRequest.BodyPublishers;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;

/** The client of one node's admin API, used by the commands. */
public final class AdminClient {
  private final AdminConnection connection;

  public AdminClient(URI url, String token) {
    this(url, token, Optional.empty());
  }

  /** Without {@code trust}, the system's CAs are trusted. */
  AdminClient(URI url, String token, Optional<SSLContext> trust) {
    this.connection = new AdminConnection(url, token, trust);
  }

  public URI url() {
    return connection.url();
  }

  public DomainsClient domains() {
    return new DomainsClient(connection);
  }

  public AccountsClient accounts() {
    return new AccountsClient(connection);
  }

  public UndeleteClient undelete() {
    return new UndeleteClient(connection);
  }

  public SieveScriptsClient rules() {
    return new SieveScriptsClient(connection);
  }

  public SenderListsClient senders() {
    return new SenderListsClient(connection, "accounts");
  }

  public SenderListsClient domainSenders() {
    return new SenderListsClient(connection, "domains");
  }

  public RecallsClient recalls() {
    return new RecallsClient(connection);
  }

  public AliasesClient addresses() {
    return new AliasesClient(connection);
  }

  public AccessClient access() {
    return new AccessClient(connection);
  }

  /** The webhooks of a domain; without one, the operator's. */
  public WebhooksClient webhooks(Optional<String> domain) {
    return new WebhooksClient(connection, domain);
  }

  public SharingClient sharing() {
    return new SharingClient(connection);
  }

  public IdentitiesClient identities() {
    return new IdentitiesClient(connection);
  }

  public MigrationClient migration(String address) {
    return new MigrationClient(connection, address);
  }

  public AbuseClient abuse() {
    return new AbuseClient(connection);
  }

  public PolicyClient policy() {
    return new PolicyClient(connection);
  }

  public QueueClient queue() {
    return new QueueClient(connection);
  }

  public StoreCheckClient storeCheck() {
    return new StoreCheckClient(connection);
  }

  public SpamModelClient spamModel() {
    return new SpamModelClient(connection);
  }

  public PoolsClient pools() {
    return new PoolsClient(connection);
  }

  public JobsClient jobs() {
    return new JobsClient(connection);
  }

  public SecretsStatus secrets() throws CommandFailedException {
    return AdminJson.readResponse(connection.call("GET", "/v1/secrets"), SecretsStatus.class);
  }

  public UpgradeClient upgrade() {
    return new UpgradeClient(connection);
  }

  public RecoveryClient recovery() {
    return new RecoveryClient(connection);
  }

  public ReclaimClient reclaim() {
    return new ReclaimClient(connection);
  }

  public ErasureClient erasure() {
    return new ErasureClient(connection);
  }

  public QuarantineClient quarantine() {
    return new QuarantineClient(connection);
  }

  public HoldsClient holds() {
    return new HoldsClient(connection);
  }

  /** Whether the node responds to the liveness check. */
  public boolean isAlive() {
    return connection.isOk("/alive");
  }

  /** Whether the node is ready to accept mail. */
  public boolean isReady() {
    return connection.isOk("/ready");
  }

  /** The cluster's status; empty while the node is unreachable or a node is still starting. */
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
    return AdminJson.readResponse(connection.call("GET", "/v1/status"), ClusterStatus.class);
  }

  /** Downloads a support bundle. The caller must close the stream. */
  public InputStream supportBundle() throws CommandFailedException {
    try {
      return connection.stream("GET", "/v1/support-bundle", BodyPublishers.noBody());
    } catch (CommandFailedException e) {
      throw AdminConnection.explainMissingRoute(e);
    }
  }

  /** Starts draining a node, and returns a description of what is being done. */
  public String drainNode(String name) throws CommandFailedException {
    return message(connection.call("POST", "/v1/nodes/" + segment(name) + "/drain"));
  }

  public String resumeNode(String name) throws CommandFailedException {
    return message(connection.call("POST", "/v1/nodes/" + segment(name) + "/resume"));
  }

  public String removeNode(String name, boolean force) throws CommandFailedException {
    String path = "/v1/nodes/" + segment(name) + "?force=" + force;
    return message(connection.call("DELETE", path));
  }

  /** Creates an invitation for a new node; without a name, the cluster chooses one. */
  public NodeInvitation inviteNode(Optional<String> name) throws CommandFailedException {
    String path = "/v1/invitations" + query(Stream.of(parameter("name", name)));
    return AdminJson.readResponse(connection.call("POST", path), NodeInvitation.class);
  }

  /** Starts the verification of one partition, or of all. */
  public VerificationRounds verifyStore(Optional<Integer> partition) throws CommandFailedException {
    String path =
        "/v1/store/verify"
            + query(Stream.of(parameter("partition", partition.map(String::valueOf))));
    return AdminJson.readResponse(connection.call("POST", path), VerificationRounds.class);
  }

  /** Starts to split partitions, up to a number or to the next doubling. */
  public SplitTarget splitStore(Optional<Integer> target) throws CommandFailedException {
    String path =
        "/v1/store/split" + query(Stream.of(parameter("to", target.map(String::valueOf))));
    return AdminJson.readResponse(connection.call("POST", path), SplitTarget.class);
  }

  private static String message(String response) {
    return AdminJson.readResponse(response, JsonNode.class).path("message").asText();
  }

  public String reloadTls() throws CommandFailedException {
    return AdminJson.readResponse(connection.call("POST", "/v1/tls-reload"), JsonNode.class)
        .path("tls")
        .asText();
  }

  /** Returns the time that the node accepted. */
  public String confirmClock() throws CommandFailedException {
    return AdminJson.readResponse(connection.call("POST", "/v1/clock/confirm"), JsonNode.class)
        .path("time")
        .asText();
  }

  /** The timeout is short, since {@code status} must not wait for a partition without a leader. */
  public SendingAddressReport sendingAddresses() throws CommandFailedException {
    return AdminJson.readResponse(
        connection.call(
            "GET", "/v1/sending-addresses", BodyPublishers.noBody(), Duration.ofSeconds(3)),
        SendingAddressReport.class);
  }

  public SendingAddressReport checkSendingAddresses() throws CommandFailedException {
    return AdminJson.readResponse(
        connection.call(
            "POST",
            "/v1/sending-addresses/check",
            BodyPublishers.noBody(),
            SendingAddressRoutes.CHECK_TIMEOUT),
        SendingAddressReport.class);
  }

  AdminConnection connection() {
    return connection;
  }
}
