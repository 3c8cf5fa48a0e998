package dev.staffetta.cli.client;

import static dev.staffetta.cli.client.AdminConnection.segment;

import dev.staffetta.admin.account.SecureAccountRoutes;
import dev.staffetta.admin.endpoint.AdminJson;
import dev.staffetta.admin.mail.AbuseRoutes;
import java.net.http.HttpRequest.BodyPublishers;
import java.util.Map;
import java.util.Optional;

/** The admin API client for abuse detection, and for securing an account. */
public final class AbuseClient {

  private final AdminConnection connection;

  AbuseClient(AdminConnection connection) {
    this.connection = connection;
  }

  public AbuseRoutes.SendingReport report(String accountOrDomain) throws CommandFailedException {
    String collection = accountOrDomain.contains("@") ? "/v1/accounts/" : "/v1/domains/";
    return AdminJson.readResponse(
        connection.call("GET", collection + segment(accountOrDomain) + "/sending"),
        AbuseRoutes.SendingReport.class);
  }

  public String mode() throws CommandFailedException {
    return AdminJson.readResponse(
            connection.call("GET", "/v1/abuse/mode"), AbuseRoutes.AbuseModeBody.class)
        .mode()
        .orElseThrow();
  }

  public void setMode(String mode) throws CommandFailedException {
    connection.call("PUT", "/v1/abuse/mode", Map.of("mode", mode));
  }

  public AbuseRoutes.AbuseOverrideBody override(String account) throws CommandFailedException {
    return AdminJson.readResponse(
        connection.call("GET", "/v1/accounts/" + segment(account) + "/abuse-override"),
        AbuseRoutes.AbuseOverrideBody.class);
  }

  public void setOverride(String account, AbuseRoutes.AbuseOverrideBody override)
      throws CommandFailedException {
    connection.call(
        "PUT",
        "/v1/accounts/" + segment(account) + "/abuse-override",
        BodyPublishers.ofString(AdminJson.write(override)));
  }

  public void clearIdentityRecipients(String account) throws CommandFailedException {
    connection.call("DELETE", "/v1/accounts/" + segment(account) + "/identity-recipients");
  }

  public SecureAccountRoutes.SecuredAccount secure(String account, Optional<String> password)
      throws CommandFailedException {
    return AdminJson.readResponse(
        connection.call(
            "POST",
            "/v1/accounts/" + segment(account) + "/secure",
            password.isPresent() ? Map.of("password", password.get()) : Map.of()),
        SecureAccountRoutes.SecuredAccount.class);
  }
}
