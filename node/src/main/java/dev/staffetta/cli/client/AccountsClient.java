package dev.staffetta.cli.client;

import static dev.staffetta.cli.client.AdminConnection.segment;

import com.fasterxml.jackson.databind.JsonNode;
import dev.staffetta.admin.account.AccountImporter;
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
  private final AdminConnection node;

  AccountsClient(AdminConnection node) {
    this.node = node;
  }

  /** Why a message is taken for junk, or is not. */
  public record SpamExplanation(
      String folder,
      String subject,
      List<String> found,
      boolean isOwn,
      boolean isJunk,
      List<String> forJunk,
      List<String> forGood) {}

  public SpamExplanation explainSpam(String account, String messageId)
      throws CommandFailedException {
    String path =
        "/v1/accounts/" + segment(account) + "/junk?message-id=" + segment(messageId.strip());
    return AdminJson.readResponse(node.call("GET", path), SpamExplanation.class);
  }

  /** Accounts of a domain, or of all. */
  public List<String> names(Optional<String> domain) throws CommandFailedException {
    List<String> names = new ArrayList<>();
    forEach(domain, Optional.empty(), names::add);
    return names;
  }

  /** Passes on the addresses that begin with a prefix, or all, as they arrive. */
  public void forEach(Optional<String> domain, Optional<String> prefix, Consumer<String> action)
      throws CommandFailedException {
    node.forEach("/v1/accounts", domain, prefix, String[].class, action);
  }

  public void add(String address, String password) throws CommandFailedException {
    node.call("PUT", "/v1/accounts/" + segment(address), Map.of("password", password));
  }

  public void setPassword(String address, String password) throws CommandFailedException {
    node.call(
        "PUT", "/v1/accounts/" + segment(address) + "/password", Map.of("password", password));
  }

  /**
   * What an account has and may have.
   *
   * @param used octets
   * @param limit octets; 0: none
   */
  public record Quota(long used, long limit) {}

  public Quota quota(String address) throws CommandFailedException {
    String path = "/v1/accounts/" + segment(address) + "/quota";
    return AdminJson.readResponse(node.call("GET", path), Quota.class);
  }

  /**
   * Sets an account's quota.
   *
   * @param limit octets; 0: none; empty: what the settings say
   */
  public void setQuota(String address, Optional<Long> limit) throws CommandFailedException {
    Map<String, Long> body = limit.<Map<String, Long>>map(l -> Map.of("limit", l)).orElse(Map.of());
    node.call("PUT", "/v1/accounts/" + segment(address) + "/quota", body);
  }

  /**
   * A password for one program.
   *
   * @param lastUsed empty: never yet
   */
  public record AppPassword(
      String name, List<String> opens, String made, Optional<String> lastUsed) {}

  public List<AppPassword> appPasswords(String address) throws CommandFailedException {
    String answer = node.call("GET", appPasswordsOf(address));
    return List.of(AdminJson.readResponse(answer, AppPassword[].class));
  }

  /** Makes one and tells it. */
  public String addAppPassword(String address, String name, Optional<List<String>> opens)
      throws CommandFailedException {
    Map<String, Object> body = new TreeMap<>(Map.of("name", name));
    opens.ifPresent(protocols -> body.put("opens", protocols));
    return AdminJson.readResponse(node.call("POST", appPasswordsOf(address), body), JsonNode.class)
        .path("password")
        .asText();
  }

  public void removeAppPassword(String address, String name) throws CommandFailedException {
    node.call("DELETE", appPasswordsOf(address) + "/" + segment(name));
  }

  public void removeAppPasswords(String address) throws CommandFailedException {
    node.call("DELETE", appPasswordsOf(address));
  }

  private static String appPasswordsOf(String address) {
    return "/v1/accounts/" + segment(address) + "/app-passwords";
  }

  /** Whether pages ask an account's owner for codes. */
  public boolean hasTwoFactorAuth(String address) throws CommandFailedException {
    return AdminJson.readResponse(node.call("GET", twoFactorOf(address)), JsonNode.class)
        .path("on")
        .asBoolean();
  }

  public void disableTwoFactorAuth(String address) throws CommandFailedException {
    node.call("DELETE", twoFactorOf(address));
  }

  private static String twoFactorOf(String address) {
    return "/v1/accounts/" + segment(address) + "/two-factor";
  }

  /** The day and the protocol; empty: none is known. */
  public record LastLogin(Optional<String> day, Optional<String> protocol) {}

  public LastLogin lastLogin(String address) throws CommandFailedException {
    String path = "/v1/accounts/" + segment(address) + "/last-login";
    return AdminJson.readResponse(node.call("GET", path), LastLogin.class);
  }

  public void remove(String address) throws CommandFailedException {
    node.call("DELETE", "/v1/accounts/" + segment(address));
  }

  /**
   * Makes the accounts of some lines of a CSV file.
   *
   * @param firstLine number of the first of them in the file, from 1
   * @param makesDomains whether domains that are missing are made
   */
  AccountImporter.Result importLines(String lines, long firstLine, boolean makesDomains)
      throws CommandFailedException {
    String path = "/v1/accounts/import?first-line=" + firstLine + "&make-domains=" + makesDomains;
    String answer = node.call("POST", path, BodyPublishers.ofString(lines));
    return AdminJson.readResponse(answer, AccountImporter.Result.class);
  }
}
