package dev.staffetta.isolation.matrix;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.staffetta.admin.ApiClient;
import dev.staffetta.admin.access.ConsoleCookie;
import dev.staffetta.admin.endpoint.AdminJson;
import dev.staffetta.client.SmtpClient;
import dev.staffetta.config.ListenerService;
import dev.staffetta.node.TestNode;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import org.awaitility.core.ConditionTimeoutException;

/**
 * The domain of one event, with the account that holds all credentials and administers the domain,
 * and a colleague. Used by one thread at a time.
 */
final class Scene {
  static final Duration TIMEOUT = Duration.ofMinutes(1);

  /** How long an asynchronous effect is waited for. One that is expected gets several attempts. */
  private static final Duration EFFECT_TIMEOUT = Duration.ofSeconds(3);

  /** The steps of a cell, each on another node. */
  enum Step {
    CREATE(0),
    EVENT(1),
    USE(2);

    final int nodeIndex;

    Step(int nodeIndex) {
      this.nodeIndex = nodeIndex;
    }
  }

  final Site site;
  final String domain;
  final String colleague;

  /** The account's current address and password, and what securing it has reported. */
  String address;

  String password = TestNode.PASSWORD;
  String findings = "";

  private final StringBuilder script = new StringBuilder("require [\"copy\", \"fileinto\"];");

  Scene(Site site, String domain) {
    this.site = site;
    this.domain = domain;
    this.address = "ann@" + domain;
    this.colleague = "bob@" + domain;
    addDomain(Step.CREATE);
    operator(Step.CREATE).ok("PUT /v1/domains/" + domain + "/administrators/" + address);
  }

  /** False for a refusal; any other error fails. */
  static boolean isAccepted(HttpResponse<String> response) {
    assertThat(response.statusCode())
        .as("%s: %s", response, response.body())
        .isIn(200, 204, 401, 403, 404);
    return response.statusCode() < 300;
  }

  static boolean happens(Callable<Boolean> effect) {
    try {
      await().pollInSameThread().atMost(EFFECT_TIMEOUT).until(effect);
      return true;
    } catch (ConditionTimeoutException e) {
      return false;
    }
  }

  static String cookieOf(HttpResponse<String> login) {
    return login
        .headers()
        .firstValue("Set-Cookie")
        .orElseThrow(() -> new AssertionError(login.body()))
        .split(";", 2)[0];
  }

  void addDomain(Step step) {
    operator(step).ok("PUT /v1/domains/" + domain);
    addAccount(step, address, password);
    addAccount(step, colleague, TestNode.PASSWORD);
  }

  void addAccount(Step step, String account, String secret) {
    operator(step).ok("PUT /v1/accounts/" + account, "{'password':'" + secret + "'}");
  }

  void configure(String settings) {
    operator(Step.CREATE)
        .ok("PATCH /v1/domains/" + domain + "/settings", "{'settings':{" + settings + "}}");
  }

  /** Adds a command to the account's active Sieve script. */
  void addToScript(String command) {
    ApiClient operator = operator(Step.CREATE);
    operator.ok(
        "PUT " + accountPath() + "/rules/main",
        AdminJson.write(Map.of("text", script.append(command))));
    operator.ok("PUT " + accountPath() + "/active-rules", "{'name':'main'}");
  }

  /** Sends the account a message from the colleague, and returns its unique subject. */
  String deliver() throws IOException {
    String subject = UUID.randomUUID().toString();
    String message =
        "From: %s\r\nTo: %s\r\nSubject: %s\r\n\r\nHello\r\n".formatted(colleague, address, subject);
    try (SmtpClient smtp =
        new SmtpClient(node(Step.USE).port(ListenerService.SUBMISSION), TIMEOUT)) {
      smtp.login(colleague, TestNode.PASSWORD);
      smtp.send(colleague, List.of(address), message.getBytes(UTF_8));
    }
    return subject;
  }

  String accountPath() {
    return "/v1/accounts/" + address;
  }

  TestNode node(Step step) {
    return site.node(step);
  }

  ApiClient operator(Step step) {
    return new ApiClient(site.client(step), node(step).node().adminUrl().toString(), Map.of())
        .withToken(node(step).node().token());
  }

  /** A client of the HTTPS listener without credentials. */
  ApiClient web(Step step) {
    return new ApiClient(
        site.client(step),
        "https://localhost:" + node(step).port(ListenerService.WEB),
        Map.of("Content-Type", "application/json"));
  }

  ApiClient basic(Step step, String user, String secret) {
    String login = Base64.getEncoder().encodeToString((user + ":" + secret).getBytes(UTF_8));
    return web(step).with("Authorization", "Basic " + login);
  }

  /** The present owner of the address. */
  ApiClient user(Step step) {
    return basic(step, address, password);
  }

  /** Logs in to webmail with the first password, and returns the cookie. */
  String logIn(Step step, String account) {
    return cookieOf(web(step).send("POST /login", loginBody(account)));
  }

  /** The account, logged in to the admin console. */
  ApiClient console() {
    ApiClient console = web(Step.CREATE).with(ConsoleCookie.CSRF_HEADER, "1");
    return console.with("Cookie", cookieOf(console.send("POST /v1/session", loginBody(address))));
  }

  String jmapAccount(Step step) {
    return user(step)
        .ok("GET /jmap/session")
        .at("/primaryAccounts/urn:ietf:params:jmap:mail")
        .asText();
  }

  /** Calls a JMAP method with arguments such as {@code 'ids':null}, and returns its response. */
  JsonNode jmap(Step step, String method, String arguments) {
    String account = method.startsWith("Push") ? "" : "'accountId':'" + jmapAccount(step) + "',";
    String request =
        "{'using':['urn:ietf:params:jmap:core','urn:ietf:params:jmap:submission'],'methodCalls':[['%s',{%s%s},'0']]}"
            .formatted(method, account, arguments);
    return user(step).ok("POST /jmap/api", request).at("/methodResponses/0/1");
  }

  private static String loginBody(String account) {
    return "{'address':'%s','password':'%s'}".formatted(account, TestNode.PASSWORD);
  }
}
