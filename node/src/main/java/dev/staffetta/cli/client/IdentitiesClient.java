package dev.staffetta.cli.client;

import static dev.staffetta.cli.client.AdminConnection.segment;

import dev.staffetta.admin.account.IdentityRoutes.AliasDomainsResponse;
import dev.staffetta.admin.account.IdentityRoutes.ChangeResponse;
import dev.staffetta.admin.account.IdentityRoutes.SuspensionResponse;
import dev.staffetta.admin.apply.ApplyResult;
import dev.staffetta.admin.endpoint.AdminJson;
import java.net.http.HttpRequest.BodyPublishers;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * The admin API client for renames, suspensions, alias domains and declared state. Methods that
 * make a change return whether anything changed.
 */
public final class IdentitiesClient {

  private final AdminConnection connection;

  IdentitiesClient(AdminConnection connection) {
    this.connection = connection;
  }

  /** What can be suspended. */
  public enum Subject {
    ACCOUNT,
    DOMAIN;

    private String suspensionPath(String name) {
      return (this == ACCOUNT ? "/v1/accounts/" : "/v1/domains/") + segment(name) + "/suspension";
    }
  }

  public boolean rename(String from, String to) throws CommandFailedException {
    return isChanged(
        connection.call("POST", "/v1/accounts/" + segment(from) + "/rename", Map.of("to", to)));
  }

  /**
   * Suspends an account or a domain.
   *
   * @param inbound keep or defer
   */
  public boolean suspend(Subject subject, String name, String inbound)
      throws CommandFailedException {
    return isChanged(
        connection.call("PUT", subject.suspensionPath(name), Map.of("inbound", inbound)));
  }

  /**
   * Lifts a suspension.
   *
   * @param by whose suspension of an account; empty for the caller's own
   */
  public boolean resume(Subject subject, String name, Optional<String> by)
      throws CommandFailedException {
    String query = by.map(party -> "?by=" + segment(party)).orElse("");
    return isChanged(connection.call("DELETE", subject.suspensionPath(name) + query));
  }

  public SuspensionResponse suspension(Subject subject, String name) throws CommandFailedException {
    return AdminJson.readResponse(
        connection.call("GET", subject.suspensionPath(name)), SuspensionResponse.class);
  }

  public boolean linkAliasDomain(String domain, String target) throws CommandFailedException {
    return isChanged(
        connection.call(
            "PUT", "/v1/domains/" + segment(domain) + "/alias-of", Map.of("target", target)));
  }

  public boolean unlinkAliasDomain(String domain) throws CommandFailedException {
    return isChanged(connection.call("DELETE", "/v1/domains/" + segment(domain) + "/alias-of"));
  }

  public AliasDomainsResponse aliasDomains(String domain) throws CommandFailedException {
    return AdminJson.readResponse(
        connection.call("GET", "/v1/domains/" + segment(domain) + "/alias-domains"),
        AliasDomainsResponse.class);
  }

  /** Applies a file of YAML or JSON, and waits for the outcome. */
  public ApplyResult apply(
      String file, boolean isDryRun, boolean prunes, Optional<Integer> maxRemovals)
      throws CommandFailedException {
    String path =
        "/v1/apply?dry-run="
            + isDryRun
            + "&prune="
            + prunes
            + maxRemovals.map(limit -> "&max-removals=" + limit).orElse("");
    return AdminJson.readResponse(
        connection.call("POST", path, BodyPublishers.ofString(file), Duration.ofHours(2)),
        ApplyResult.class);
  }

  private static boolean isChanged(String response) {
    return AdminJson.readResponse(response, ChangeResponse.class).changed();
  }
}
