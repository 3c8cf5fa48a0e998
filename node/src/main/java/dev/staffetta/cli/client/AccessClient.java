package dev.staffetta.cli.client;

import static dev.staffetta.cli.client.AdminConnection.parameter;
import static dev.staffetta.cli.client.AdminConnection.query;
import static dev.staffetta.cli.client.AdminConnection.segment;

import dev.staffetta.admin.access.AdministratorRoutes.AdministratorInfo;
import dev.staffetta.admin.access.TokenRoutes.NewToken;
import dev.staffetta.admin.access.TokenRoutes.TokenInfo;
import dev.staffetta.admin.access.TokenRoutes.TokenPage;
import dev.staffetta.admin.access.TokenRoutes.TokenRequest;
import dev.staffetta.admin.audit.AuditRoutes.AuditPage;
import dev.staffetta.admin.endpoint.AdminJson;
import java.net.http.HttpRequest.BodyPublishers;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The admin API client for tokens, domain administrators and the audit log. */
public final class AccessClient {
  private final AdminConnection connection;

  /** A filter for audit records; the server parses the times. */
  public record AuditFilter(
      Optional<String> domain, Optional<String> since, Optional<String> until) {}

  AccessClient(AdminConnection connection) {
    this.connection = connection;
  }

  public NewToken createToken(TokenRequest request) throws CommandFailedException {
    return AdminJson.readResponse(
        connection.call("POST", "/v1/tokens", BodyPublishers.ofString(AdminJson.write(request))),
        NewToken.class);
  }

  public List<TokenInfo> tokens(Optional<String> domain) throws CommandFailedException {
    List<TokenInfo> all = new ArrayList<>();
    Optional<String> after = Optional.empty();
    do {
      String query = query(Stream.of(parameter("domain", domain), parameter("after", after)));
      TokenPage page =
          AdminJson.readResponse(connection.call("GET", "/v1/tokens" + query), TokenPage.class);
      all.addAll(page.tokens());
      after = page.next();
    } while (after.isPresent());
    return all;
  }

  public void revokeToken(String nameOrId) throws CommandFailedException {
    connection.call("DELETE", "/v1/tokens/" + segment(nameOrId));
  }

  public List<AdministratorInfo> administrators(String domain) throws CommandFailedException {
    return List.of(
        AdminJson.readResponse(connection.call("GET", path(domain)), AdministratorInfo[].class));
  }

  public void addAdministrator(String domain, String account) throws CommandFailedException {
    connection.call("PUT", path(domain) + "/" + segment(account));
  }

  public void removeAdministrator(String domain, String account) throws CommandFailedException {
    connection.call("DELETE", path(domain) + "/" + segment(account));
  }

  public AuditPage audit(AuditFilter filter, Optional<String> after, int limit)
      throws CommandFailedException {
    String query =
        query(
            Stream.of(
                parameter("domain", filter.domain()),
                parameter("since", filter.since()),
                parameter("until", filter.until()),
                parameter("after", after),
                Optional.of("limit=" + limit)));
    return AdminJson.readResponse(connection.call("GET", "/v1/audit" + query), AuditPage.class);
  }

  private static String path(String domain) {
    return "/v1/domains/" + segment(domain) + "/administrators";
  }
}
