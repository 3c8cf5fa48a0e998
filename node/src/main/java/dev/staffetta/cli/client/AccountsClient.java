package dev.staffetta.cli.client;

import static dev.staffetta.cli.client.AdminConnection.segment;

import com.fasterxml.jackson.databind.JsonNode;
import dev.staffetta.admin.account.AccountCsvOptions;
import dev.staffetta.admin.account.AccountImporter;
import dev.staffetta.admin.account.AccountSearch;
import dev.staffetta.admin.account.AccountSummary;
import dev.staffetta.admin.account.PasswordLinkRoutes.NewPasswordLink;
import dev.staffetta.admin.account.VacationRoutes.VacationReply;
import dev.staffetta.admin.endpoint.AdminJson;
import java.net.http.HttpRequest.BodyPublishers;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/** The admin API client for accounts. */
public final class AccountsClient {
  private final AdminConnection connection;

  AccountsClient(AdminConnection connection) {
    this.connection = connection;
  }

  /** Why a message was or was not classified as spam. */
  public record SpamExplanation(
      String folder,
      String subject,
      List<String> found,
      boolean isOwn,
      boolean isJunk,
      List<String> forJunk,
      List<String> forGood,
      Optional<Double> score,
      Optional<Integer> threshold) {}

  public SpamExplanation explainSpam(String account, String messageId)
      throws CommandFailedException {
    String path =
        "/v1/accounts/" + segment(account) + "/junk?message-id=" + segment(messageId.strip());
    return AdminJson.readResponse(connection.call("GET", path), SpamExplanation.class);
  }

  /** The addresses of one domain's accounts, or of all accounts. */
  public List<String> names(Optional<String> domain) throws CommandFailedException {
    List<String> names = new ArrayList<>();
    forEach(domain, Optional.empty(), names::add);
    return names;
  }

  /**
   * Passes each account address, optionally filtered by domain and prefix, to the action as it
   * arrives.
   */
  public void forEach(Optional<String> domain, Optional<String> prefix, Consumer<String> action)
      throws CommandFailedException {
    connection.forEach("/v1/accounts", domain, prefix, String[].class, action);
  }

  public void add(String address, String password) throws CommandFailedException {
    add(address, Optional.of(password), Optional.empty());
  }

  /** Without a password, the account needs {@link #createPasswordLink}. */
  public void add(String address, Optional<String> password, Optional<String> name)
      throws CommandFailedException {
    Map<String, Object> body = new TreeMap<>();
    password.ifPresentOrElse(given -> body.put("password", given), () -> body.put("invite", true));
    name.ifPresent(given -> body.put("name", given));
    connection.call("PUT", "/v1/accounts/" + segment(address), body);
  }

  public AccountSummary summary(String address) throws CommandFailedException {
    return AdminJson.readResponse(
        connection.call("GET", "/v1/accounts/" + segment(address)), AccountSummary.class);
  }

  public AccountSearch.AccountMatches search(String domain, Map<String, String> parameters)
      throws CommandFailedException {
    String query =
        AdminConnection.query(
            parameters.entrySet().stream()
                .map(
                    each ->
                        AdminConnection.parameter(each.getKey(), Optional.of(each.getValue()))));
    return AdminJson.readResponse(
        connection.call("GET", "/v1/domains/" + segment(domain) + "/accounts" + query),
        AccountSearch.AccountMatches.class);
  }

  public void setName(String address, String name) throws CommandFailedException {
    connection.call("PUT", "/v1/accounts/" + segment(address) + "/name", Map.of("name", name));
  }

  public NewPasswordLink createPasswordLink(String address, Optional<String> expires)
      throws CommandFailedException {
    String path = "/v1/accounts/" + segment(address) + "/password-link";
    return AdminJson.readResponse(
        connection.call("POST", path, Map.of("expires", expires)), NewPasswordLink.class);
  }

  public void revokePasswordLink(String address) throws CommandFailedException {
    connection.call("DELETE", "/v1/accounts/" + segment(address) + "/password-link");
  }

  public VacationReply vacation(String address) throws CommandFailedException {
    return AdminJson.readResponse(
        connection.call("GET", "/v1/accounts/" + segment(address) + "/vacation"),
        VacationReply.class);
  }

  public void setVacation(String address, VacationReply reply) throws CommandFailedException {
    connection.call(
        "PUT",
        "/v1/accounts/" + segment(address) + "/vacation",
        BodyPublishers.ofString(AdminJson.write(reply)));
  }

  public void setPassword(String address, String password) throws CommandFailedException {
    connection.call(
        "PUT", "/v1/accounts/" + segment(address) + "/password", Map.of("password", password));
  }

  /**
   * An account's storage usage and quota.
   *
   * @param used in bytes
   * @param limit in bytes; 0 for unlimited
   */
  public record Quota(long used, long limit) {}

  public Quota quota(String address) throws CommandFailedException {
    String path = "/v1/accounts/" + segment(address) + "/quota";
    return AdminJson.readResponse(connection.call("GET", path), Quota.class);
  }

  /**
   * Sets an account's quota.
   *
   * @param limit in bytes; 0 for unlimited; empty for the configured default
   */
  public void setQuota(String address, Optional<Long> limit) throws CommandFailedException {
    Map<String, Long> body = limit.<Map<String, Long>>map(l -> Map.of("limit", l)).orElse(Map.of());
    connection.call("PUT", "/v1/accounts/" + segment(address) + "/quota", body);
  }

  /**
   * An app password's metadata.
   *
   * @param lastUsed empty if never used
   */
  public record AppPassword(
      String name, List<String> opens, String made, Optional<String> lastUsed) {}

  public List<AppPassword> appPasswords(String address) throws CommandFailedException {
    String response = connection.call("GET", appPasswordsPath(address));
    return List.of(AdminJson.readResponse(response, AppPassword[].class));
  }

  /** Creates an app password and returns it. */
  public String addAppPassword(String address, String name, Optional<List<String>> allowedProtocols)
      throws CommandFailedException {
    Map<String, Object> body = new TreeMap<>(Map.of("name", name));
    allowedProtocols.ifPresent(protocols -> body.put("opens", protocols));
    return AdminJson.readResponse(
            connection.call("POST", appPasswordsPath(address), body), JsonNode.class)
        .path("password")
        .asText();
  }

  public void removeAppPassword(String address, String name) throws CommandFailedException {
    connection.call("DELETE", appPasswordsPath(address) + "/" + segment(name));
  }

  public void removeAppPasswords(String address) throws CommandFailedException {
    connection.call("DELETE", appPasswordsPath(address));
  }

  private static String appPasswordsPath(String address) {
    return "/v1/accounts/" + segment(address) + "/app-passwords";
  }

  /** Whether the account's web logins require a TOTP code. */
  public boolean hasTwoFactorAuth(String address) throws CommandFailedException {
    return AdminJson.readResponse(connection.call("GET", twoFactorPath(address)), JsonNode.class)
        .path("on")
        .asBoolean();
  }

  public void disableTwoFactorAuth(String address) throws CommandFailedException {
    connection.call("DELETE", twoFactorPath(address));
  }

  private static String twoFactorPath(String address) {
    return "/v1/accounts/" + segment(address) + "/two-factor";
  }

  /** The date and protocol of an account's last login; both are empty if none is known. */
  public record LastLogin(Optional<String> day, Optional<String> protocol) {}

  public LastLogin lastLogin(String address) throws CommandFailedException {
    String path = "/v1/accounts/" + segment(address) + "/last-login";
    return AdminJson.readResponse(connection.call("GET", path), LastLogin.class);
  }

  public void remove(String address) throws CommandFailedException {
    connection.call("DELETE", "/v1/accounts/" + segment(address));
  }

  /**
   * Imports the accounts in part of a CSV file.
   *
   * @param firstLine the 1-based number of the part's first line in the file
   * @param createsDomains whether to create missing domains
   */
  AccountImporter.Result importLines(
      String lines, long firstLine, boolean createsDomains, AccountCsvOptions options)
      throws CommandFailedException {
    String path =
        "/v1/accounts/import?first-line="
            + firstLine
            + "&make-domains="
            + createsDomains
            + "&min-password-length="
            + options.minPasswordLength()
            + "&invite="
            + options.invites();
    String response = connection.call("POST", path, BodyPublishers.ofString(lines));
    return AdminJson.readResponse(response, AccountImporter.Result.class);
  }
}
