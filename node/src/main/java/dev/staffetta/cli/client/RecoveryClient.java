package dev.staffetta.cli.client;

import dev.staffetta.admin.cluster.RecoveryRoutes;
import dev.staffetta.admin.endpoint.AdminJson;
import dev.staffetta.recovery.Outage;
import dev.staffetta.recovery.PartitionRecoverer;
import dev.staffetta.recovery.RecoveryOptions;
import dev.staffetta.recovery.RecoveryPlan;
import dev.staffetta.recovery.RecoveryStatus;
import java.net.http.HttpRequest.BodyPublishers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The admin API's calls for partitions that have lost their quorum. */
public final class RecoveryClient {
  private static final String PATH = "/v1/store/recovery";
  private static final Duration OUTAGES_TIMEOUT = Duration.ofSeconds(6);

  private final AdminConnection connection;

  RecoveryClient(AdminConnection connection) {
    this.connection = connection;
  }

  /** Empty if the node runs the previous release, or does not answer soon. */
  public Optional<List<Outage>> outagesIfAvailable() {
    try {
      String response =
          connection.call("GET", "/v1/store/outages", BodyPublishers.noBody(), OUTAGES_TIMEOUT);
      return Optional.of(List.of(AdminJson.readResponse(response, Outage[].class)));
    } catch (CommandFailedException unavailable) {
      return Optional.empty();
    }
  }

  public RecoveryPlan plan(RecoveryOptions options) throws CommandFailedException {
    return post(PATH + "/plan", options, RecoveryPlan.class);
  }

  /** All accounts or domains in a partition's planned source. */
  public List<String> names(
      RecoveryOptions options, RecoveryPlan.PartitionPlan partition, boolean wantsDomains)
      throws CommandFailedException {
    List<String> names = new ArrayList<>();
    Optional<String> after = Optional.empty();
    do {
      PartitionRecoverer.Names page =
          post(
              PATH + "/names",
              new RecoveryRoutes.RecoveryNamesRequest(options, partition, wantsDomains, after),
              PartitionRecoverer.Names.class);
      names.addAll(page.names());
      after = page.next();
    } while (after.isPresent());
    return names;
  }

  public RecoveryStatus start(RecoveryOptions options, RecoveryPlan plan)
      throws CommandFailedException {
    return post(
        PATH, new RecoveryRoutes.RecoveryConfirmation(options, plan.id()), RecoveryStatus.class);
  }

  public RecoveryStatus status() throws CommandFailedException {
    return AdminJson.readResponse(connection.call("GET", PATH), RecoveryStatus.class);
  }

  /** The recovery that the node is running, if any. */
  public Optional<RecoveryStatus> running() {
    try {
      return Optional.of(status()).filter(RecoveryStatus::running);
    } catch (CommandFailedException none) {
      return Optional.empty();
    }
  }

  private <T> T post(String path, Object body, Class<T> type) throws CommandFailedException {
    return AdminJson.readResponse(
        connection.call(
            "POST",
            path,
            BodyPublishers.ofString(AdminJson.write(body)),
            RecoveryRoutes.TIMEOUT.plusSeconds(5)),
        type);
  }
}
