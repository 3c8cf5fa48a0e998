package dev.staffetta.cli;

import static dev.staffetta.cli.AdminConnection.query;
import static dev.staffetta.cli.AdminConnection.segment;

import com.fasterxml.jackson.databind.JsonNode;
import dev.staffetta.admin.AccountImport;
import dev.staffetta.admin.AdminJson;
import java.net.http.HttpRequest.BodyPublishers;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The admin API client for accounts. */
final class AdminAccounts {
  private final AdminConnection node;

  AdminAccounts(AdminConnection node) {
    this.node = node;
  }

  /** Why a message is taken for junk, or is not. */
  record JunkReasons(
      String folder,
      String subject,
      List<String> found,
      boolean isOwn,
      boolean isJunk,
      List<String> forJunk,
      List<String> forGood) {}

  JunkReasons junkReasons(String account, String messageId) throws CommandFailure {
    String path =
        "/v1/accounts/" + segment(account) + "/junk?message-id=" + segment(messageId.strip());
    return AdminJson.read(node.call("GET", path), JunkReasons.class);
  }

  /** Accounts of a domain, or of all. */
  List<String> names(Optional<String> domain) throws CommandFailure {
    return node.texts("/v1/accounts" + query(domain));
  }

  void add(String address, String password) throws CommandFailure {
    node.call("PUT", "/v1/accounts/" + segment(address), Map.of("password", password));
  }

  void setPassword(String address, String password) throws CommandFailure {
    node.call(
        "PUT", "/v1/accounts/" + segment(address) + "/password", Map.of("password", password));
  }

  /**
   * What an account has and may have.
   *
   * @param used octets
   * @param limit octets; 0: none
   */
  record Quota(long used, long limit) {}

  Quota quota(String address) throws CommandFailure {
    String path = "/v1/accounts/" + segment(address) + "/quota";
    return AdminJson.read(node.call("GET", path), Quota.class);
  }

  /**
   * Sets an account's quota.
   *
   * @param limit octets; 0: none; empty: what the settings say
   */
  void setQuota(String address, Optional<Long> limit) throws CommandFailure {
    Map<String, Long> body = limit.<Map<String, Long>>map(l -> Map.of("limit", l)).orElse(Map.of());
    node.call("PUT", "/v1/accounts/" + segment(address) + "/quota", body);
  }

  /**
   * A password for one program.
   *
   * @param lastUsed empty: never yet
   */
  record AppPassword(String name, List<String> opens, String made, Optional<String> lastUsed) {}

  List<AppPassword> appPasswords(String address) throws CommandFailure {
    String answer = node.call("GET", appPasswordsOf(address));
    return List.of(AdminJson.read(answer, AppPassword[].class));
  }

  /** Makes one and tells it. */
  String addAppPassword(String address, String name, Optional<List<String>> opens)
      throws CommandFailure {
    Map<String, Object> body = new TreeMap<>(Map.of("name", name));
    opens.ifPresent(protocols -> body.put("opens", protocols));
    return AdminJson.read(node.call("POST", appPasswordsOf(address), body), JsonNode.class)
        .path("password")
        .asText();
  }

  void removeAppPassword(String address, String name) throws CommandFailure {
    node.call("DELETE", appPasswordsOf(address) + "/" + segment(name));
  }

  void removeAppPasswords(String address) throws CommandFailure {
    node.call("DELETE", appPasswordsOf(address));
  }

  private static String appPasswordsOf(String address) {
    return "/v1/accounts/" + segment(address) + "/app-passwords";
  }

  /** Whether pages ask an account's owner for codes. */
  boolean hasTwoFactors(String address) throws CommandFailure {
    return AdminJson.read(node.call("GET", twoFactorOf(address)), JsonNode.class)
        .path("on")
        .asBoolean();
  }

  void endTwoFactors(String address) throws CommandFailure {
    node.call("DELETE", twoFactorOf(address));
  }

  private static String twoFactorOf(String address) {
    return "/v1/accounts/" + segment(address) + "/two-factor";
  }

  /** The day and the protocol; empty: none is known. */
  record LastLogin(Optional<String> day, Optional<String> protocol) {}

  LastLogin lastLogin(String address) throws CommandFailure {
    String path = "/v1/accounts/" + segment(address) + "/last-login";
    return AdminJson.read(node.call("GET", path), LastLogin.class);
  }

  void remove(String address) throws CommandFailure {
    node.call("DELETE", "/v1/accounts/" + segment(address));
  }

  /**
   * Makes the accounts of some lines of a CSV file.
   *
   * @param firstLine number of the first of them in the file, from 1
   * @param makesDomains whether domains that are missing are made
   */
  AccountImport.Result importLines(List<String> lines, long firstLine, boolean makesDomains)
      throws CommandFailure {
    String path = "/v1/accounts/import?first-line=" + firstLine + "&make-domains=" + makesDomains;
    String answer = node.call("POST", path, BodyPublishers.ofString(String.join("\n", lines)));
    return AdminJson.read(answer, AccountImport.Result.class);
  }
}
