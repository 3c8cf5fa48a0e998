package dev.staffetta.nemesis.model;

import com.fasterxml.jackson.databind.JsonNode;
import dev.staffetta.admin.ApiClient;
import dev.staffetta.admin.access.ConsoleCookie;
import dev.staffetta.admin.endpoint.AdminJson;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/**
 * The three tenants of one history, and the clients of its node. Confined to one thread at a time.
 */
final class World {
  static final List<Integer> TENANT_OF_USER = List.of(0, 0, 0, 1, 1, 2);

  final Site site;
  final int node;
  final ApiClient operator;
  final ApiClient web;
  final List<Tenant> tenants;
  final List<User> users = new ArrayList<>();
  final List<MarkedMessage> messages = new ArrayList<>();

  /** The Message-IDs that an administrator has typed, which the audit log may show. */
  final Set<String> typedIds = new HashSet<>();

  /** A list of the last tenant, with all accounts as its members. */
  final String list;

  int phase;

  /** What has happened last, which tells faults with the same effect apart. */
  String lastEvent = "";

  private final String name;
  private int counter;

  /**
   * An administrator.
   *
   * @param scope the domains that they administer at most; empty for the operator
   * @param user empty for a token
   */
  record Admin(ApiClient client, Optional<Set<Tenant>> scope, Optional<User> user) {
    boolean mayManage(User account) {
      return scope.map(account::isWithin).orElse(true);
    }
  }

  World(Site site, int number) throws IOException {
    this.site = site;
    this.name = "w" + number;
    this.node = number % site.cluster.numbers().size() + 1;
    this.operator = site.operator(node);
    this.web = site.web(node);
    this.tenants =
        IntStream.range(0, 3)
            .mapToObj(i -> new Tenant("t%d.%s.example".formatted(i, name), operator))
            .toList();
    for (int tenant : TENANT_OF_USER) {
      User user =
          new User(
              "user%d@%s".formatted(users.size(), tenants.get(tenant).domain), tenants.get(tenant));
      String password = unique("password");
      operator.ok("PUT " + user.path(), "{'password':'%s'}".formatted(password));
      rememberPassword(user, password);
      users.add(user);
    }
    this.list = "all@" + tenants.get(2).domain;
    operator.ok(
        "PUT /v1/aliases/" + list,
        AdminJson.write(Map.of("targets", users.stream().map(user -> user.address).toList())));
  }

  /** A word that occurs nowhere else, and is no part of another. */
  String unique(String kind) {
    return kind + "-" + name + "x" + ++counter + "x";
  }

  User user(Step step) {
    return users.get(step.user());
  }

  User other(Step step) {
    return users.get(step.other());
  }

  /** A user who cannot log in sends their requests without a session. */
  Admin admin(Step step) {
    Tenant own = user(step).tenant;
    return switch (step.actor()) {
      case OPERATOR -> new Admin(operator, Optional.empty(), Optional.empty());
      case TENANT -> new Admin(own.token, Optional.of(Set.of(own)), Optional.empty());
      case OTHER_USER ->
          new Admin(
              logIn(other(step)).orElse(web),
              Optional.of(Set.copyOf(other(step).roles.keySet())),
              Optional.of(other(step)));
    };
  }

  /** Sends a request about an account; empty if it is refused. */
  Optional<JsonNode> manage(Admin admin, User user, String request, String body) {
    Optional<JsonNode> reply = send(admin.client(), request, body);
    Invariant.NO_INDIRECT_ACCESS.require(
        reply.isEmpty() || admin.mayManage(user),
        "an administrator has changed an account beyond their scope",
        request);
    return reply;
  }

  /** Empty if the request is refused. */
  static Optional<JsonNode> send(ApiClient client, String request, String body) {
    HttpResponse<String> response = client.send(request, body);
    Invariant.SUCCESS_IS_TRUE.require(
        response.statusCode() < 500,
        "a healthy cluster has failed",
        request + ": " + response.body());
    return Optional.of(response)
        .filter(any -> response.statusCode() < 300)
        .map(
            any ->
                AdminJson.read(response.body().isEmpty() ? "{}" : response.body(), JsonNode.class));
  }

  /** The fields by which a user proves who they are. It uses up a recovery code. */
  static String proof(User user) {
    return "'address':'%s','password':'%s','code':'%s'"
        .formatted(
            user.address, user.password.orElse("unknown"), user.codes.map(Deque::poll).orElse(""));
  }

  /** A session for webmail and the console; empty if the user cannot log in. */
  Optional<ApiClient> logIn(User user) {
    Optional<ApiClient> session = sessionOf(web.send("POST /login", "{" + proof(user) + "}"));
    user.hasUsedBrowser |= session.isPresent();
    return session;
  }

  Optional<ApiClient> sessionOf(HttpResponse<String> login) {
    return login
        .headers()
        .firstValue("Set-Cookie")
        .map(header -> header.split(";", 2)[0])
        .map(
            cookie ->
                web.with(ConsoleCookie.CSRF_HEADER, "1")
                    .with(
                        "Cookie",
                        cookie
                            + "; "
                            + ConsoleCookie.NAME
                            + cookie.substring(cookie.indexOf('='))));
  }

  ApiClient basic(User user, String secret) {
    return web.with(
        "Authorization",
        "Basic "
            + Base64.getEncoder()
                .encodeToString((user.address + ":" + secret).getBytes(StandardCharsets.UTF_8)));
  }

  static boolean readsMail(ApiClient client) {
    return opens(client, "GET /jmap/session", "");
  }

  /** A temporary error says nothing about a secret, so it is a failure. */
  static boolean opens(ApiClient client, String request, String body) {
    HttpResponse<String> response = client.send(request, body);
    Invariant.SUCCESS_IS_TRUE.require(
        response.statusCode() < 500 && response.statusCode() != 429,
        "a healthy cluster has failed",
        request + ": " + response.statusCode() + " " + response.body());
    return response.statusCode() == 200;
  }

  void rememberPassword(User user, String password) {
    user.password = Optional.of(password);
    user.remember(
        "password",
        Secret.Ending.OWN_PASSWORD_CHANGE,
        false,
        () ->
            !user.password.equals(Optional.of(password))
                && opens(
                    web,
                    "POST /login",
                    "{'address':'%s','password':'%s'}".formatted(user.address, password)));
  }

  /** Waits for the link in a message that has left the cluster, and returns its token. */
  String mailedToken(String recipient) {
    Pattern link = Pattern.compile("https://\\S+#(\\S+)");
    Supplier<Optional<String>> token =
        () ->
            site.relayed().stream()
                .filter(mail -> mail.getKey().equals(recipient))
                .flatMap(mail -> link.matcher(mail.getValue()).results())
                .map(found -> found.group(1))
                .findFirst();
    Invariant.SUCCESS_IS_TRUE.requireSoon(
        () -> token.get().isPresent(), "a link was not mailed", recipient);
    return token.get().orElseThrow();
  }

  /** The text of each of an account's folders, by the name of its mbox file. */
  Map<String, String> folders(User user) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(operator.origin() + user.path() + "/export.zip"));
    operator.headers().forEach(request::header);
    Map<String, String> folders = new HashMap<>();
    byte[] body =
        operator
            .http()
            .sendAsync(request.build(), HttpResponse.BodyHandlers.ofByteArray())
            .join()
            .body();
    try (ZipInputStream zip = new ZipInputStream(new ByteArrayInputStream(body))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        folders.put(
            entry.getName(),
            new String(zip.readAllBytes(), StandardCharsets.ISO_8859_1).replaceAll("=\r?\n", ""));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return folders;
  }

  boolean has(User user, String text) {
    return folders(user).values().stream().anyMatch(folder -> folder.contains(text));
  }

  boolean hasInInbox(User user, String text) {
    return folders(user).entrySet().stream()
        .anyMatch(folder -> folder.getKey().contains("INBOX") && folder.getValue().contains(text));
  }
}
