package dev.staffetta.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.staffetta.config.ListenerService;
import dev.staffetta.node.TestNode;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The HTTP listeners, over real sockets. */
final class WebListenerTest {
  private static final String ECHO =
      "{\"using\":[\"urn:ietf:params:jmap:core\"],"
          + "\"methodCalls\":[[\"Core/echo\",{\"hello\":true,\"high\":5},\"b3ff\"]]}";

  @TempDir private static Path data;
  private static TestNode node;

  @BeforeAll
  static void start() throws Exception {
    node = TestNode.start(data, "staffetta.web.cors.origins = [\"https://a.example\"]");
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @ParameterizedTest
  @EnumSource
  void aClientDiscoversTheApiFromTheWellKnownPathAndCallsCoreEcho(HttpClient.Version version)
      throws Exception {
    WebClient client = WebClient.of(node, data, version);

    HttpResponse<String> session = client.send(client.request("/.well-known/jmap"));
    assertThat(session.statusCode()).isEqualTo(200);
    assertThat(session.version()).isEqualTo(version);
    JsonNode found = WebClient.json(session);
    assertThat(found.path("username").asText()).isEqualTo(TestNode.ALICE);

    HttpResponse<String> answer =
        client.send(
            client
                .request(found.path("apiUrl").asText())
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(ECHO)));
    assertThat(answer.statusCode()).isEqualTo(200);
    JsonNode response = WebClient.json(answer);
    assertThat(response.path("methodResponses"))
        .isEqualTo(WebClient.json("[[\"Core/echo\",{\"hello\":true,\"high\":5},\"b3ff\"]]"));
    assertThat(response.path("sessionState")).isEqualTo(found.path("state"));
    // A client configured with only this path fetches the session from it.
    assertThat(WebClient.json(client.send(client.request(found.path("apiUrl").asText()))))
        .isEqualTo(found);
  }

  @Test
  void missingOrWrongCredentialsGet401() throws Exception {
    WebClient client = WebClient.of(node, data, HttpClient.Version.HTTP_1_1);

    HttpResponse<String> none = client.send(client.anonymous("/jmap/session"));
    assertThat(none.statusCode()).isEqualTo(401);
    assertThat(none.headers().firstValue("WWW-Authenticate").orElse("")).startsWith("Basic");
    assertThat(client.send(client.request("/jmap/session", TestNode.ALICE, "wrong")).statusCode())
        .isEqualTo(401);
  }

  @Test
  void plainHttpIsRedirectedToHttps() throws Exception {
    HttpResponse<String> answer =
        HttpClient.newHttpClient()
            .send(
                HttpRequest.newBuilder(
                        URI.create(
                            "http://localhost:" + node.port(ListenerService.HTTP) + "/a?b=c"))
                    .build(),
                HttpResponse.BodyHandlers.ofString());
    assertThat(answer.statusCode()).isEqualTo(308);
    assertThat(answer.headers().firstValue("Location").orElse("")).matches("https://.*/a\\?b=c");
  }

  @Test
  void anUploadReturnsABlobIdAndIsLimitedToTheOwnAccount() throws Exception {
    WebClient client = WebClient.of(node, data, HttpClient.Version.HTTP_2);
    JsonNode session = WebClient.json(client.send(client.request("/jmap/session")));
    String account = session.path("accounts").fieldNames().next();
    String url = session.path("uploadUrl").asText().replace("{accountId}", account);
    byte[] picture = new byte[300_000];

    HttpResponse<String> upload =
        client.send(
            client
                .request(url)
                .header("Content-Type", "image/png")
                .POST(HttpRequest.BodyPublishers.ofByteArray(picture)));
    assertThat(upload.statusCode()).isEqualTo(201);
    JsonNode blob = WebClient.json(upload);
    assertThat(blob.path("accountId").asText()).isEqualTo(account);
    assertThat(blob.path("type").asText()).isEqualTo("image/png");
    assertThat(blob.path("size").asInt()).isEqualTo(picture.length);
    assertThat(blob.path("blobId").asText()).matches("[A-Za-z0-9_-]{1,255}");

    assertThat(
            client
                .send(
                    client
                        .request("/jmap/upload/somebody")
                        .POST(HttpRequest.BodyPublishers.ofString("x")))
                .statusCode())
        .isEqualTo(404);
  }

  @Test
  void aWebmailCookieIsValidUntilThePasswordChanges() throws Exception {
    node.addAccount("carol@example.com", "first-password-of-carol");
    WebClient client = WebClient.of(node, data, HttpClient.Version.HTTP_2);
    assertThat(logIn(client, "wrong").statusCode()).isEqualTo(401);
    HttpResponse<String> in = logIn(client, "first-password-of-carol");
    assertThat(in.statusCode()).isEqualTo(200);
    String set = in.headers().firstValue("Set-Cookie").orElseThrow();
    assertThat(set).contains("Secure", "HttpOnly", "SameSite=Strict", "Path=/");
    String cookie = set.substring(0, set.indexOf(';'));
    assertThat(session(client, cookie, "same-origin").statusCode()).isEqualTo(200);
    HttpResponse<String> elsewhere = session(client, cookie, "cross-site");
    assertThat(elsewhere.statusCode()).isEqualTo(401);
    assertThat(elsewhere.headers().firstValue("WWW-Authenticate")).isEmpty();

    // Access to an open browser session does not prove knowledge of the password.
    for (String path : List.of("/login/programs", "/login/two-factor")) {
      for (String said : List.of("{\"name\":\"tablet\"}", "{\"password\":\"wrong\"}")) {
        assertThat(client.send(json(client.anonymous(path), cookie, "POST", said)).statusCode())
            .isEqualTo(403);
      }
    }
    HttpResponse<String> program =
        client.send(
            json(
                client.anonymous("/login/programs"),
                cookie,
                "POST",
                "{\"name\":\"tablet\",\"password\":\"first-password-of-carol\"}"));
    String password = WebClient.json(program).path("password").asText();
    assertThat(
            client
                .send(client.request("/jmap/session", "carol@example.com", password))
                .statusCode())
        .isEqualTo(200);
    assertThat(
            client
                .send(client.request("/login/programs", "carol@example.com", password))
                .statusCode())
        .isEqualTo(403);

    assertThat(changePassword(client, cookie, "seven77").statusCode()).isEqualTo(403);
    HttpResponse<String> changed = changePassword(client, cookie, "second-password-of-carol");
    assertThat(changed.statusCode()).isEqualTo(204);
    String next = changed.headers().firstValue("Set-Cookie").orElseThrow();
    assertThat(session(client, next.substring(0, next.indexOf(';')), "same-origin").statusCode())
        .isEqualTo(200);
    await()
        .untilAsserted(
            () -> assertThat(session(client, cookie, "same-origin").statusCode()).isEqualTo(401));
  }

  private static HttpResponse<String> changePassword(WebClient client, String cookie, String next)
      throws Exception {
    return client.send(
        json(
            client.anonymous("/login/password"),
            cookie,
            "PUT",
            "{\"password\":\"first-password-of-carol\",\"next\":\"" + next + "\"}"));
  }

  private static HttpResponse<String> logIn(WebClient client, String password) throws Exception {
    return client.send(
        json(
            client.anonymous("/login"),
            "",
            "POST",
            "{\"address\":\"carol@example.com\",\"password\":\"" + password + "\"}"));
  }

  private static HttpRequest.Builder json(
      HttpRequest.Builder request, String cookie, String method, String body) {
    return request
        .header("Cookie", cookie)
        .header("Content-Type", "application/json")
        .method(method, HttpRequest.BodyPublishers.ofString(body));
  }

  private static HttpResponse<String> session(WebClient client, String cookie, String site)
      throws Exception {
    return client.send(
        client.anonymous("/jmap/session").header("Cookie", cookie).header("Sec-Fetch-Site", site));
  }

  @Test
  void corsIsAllowedOnlyForConfiguredOrigins() throws Exception {
    WebClient client = WebClient.of(node, data, HttpClient.Version.HTTP_1_1);
    for (String origin : new String[] {"https://a.example", "https://b.example"}) {
      HttpResponse<String> preflight =
          client.send(
              client
                  .anonymous("/jmap/api")
                  .header("Origin", origin)
                  .header("Access-Control-Request-Method", "POST")
                  .method("OPTIONS", HttpRequest.BodyPublishers.noBody()));
      HttpResponse<String> answer =
          client.send(client.request("/jmap/session").header("Origin", origin));
      boolean isNamed = origin.equals("https://a.example");
      assertThat(preflight.statusCode()).isEqualTo(isNamed ? 204 : 405);
      for (HttpResponse<String> response : List.of(preflight, answer)) {
        assertThat(response.headers().firstValue("Access-Control-Allow-Origin"))
            .isEqualTo(isNamed ? Optional.of(origin) : Optional.empty());
        assertThat(response.headers().firstValue("Access-Control-Allow-Credentials")).isEmpty();
      }
    }
  }

  @Test
  void downloadsAreSandboxedAndSupportRanges() throws Exception {
    WebClient client = WebClient.of(node, data, HttpClient.Version.HTTP_2);
    JsonNode session = WebClient.json(client.send(client.request("/jmap/session")));
    String account = session.path("accounts").fieldNames().next();
    String page = "<script>alert(1)</script>".repeat(10_000);
    String blob =
        WebClient.json(
                client.send(
                    client
                        .request("/jmap/upload/" + account)
                        .header("Content-Type", "text/html")
                        .POST(HttpRequest.BodyPublishers.ofString(page))))
            .path("blobId")
            .asText();
    String url =
        session
            .path("downloadUrl")
            .asText()
            .replace("{accountId}", account)
            .replace("{blobId}", blob)
            .replace("{name}", "a%22%0D%0AX%3A%20%C3%BC.html")
            .replace("{type}", "text/html");
    HttpResponse<String> whole = client.send(client.request(url));
    assertThat(whole.statusCode()).isEqualTo(200);
    assertThat(whole.body()).isEqualTo(page);
    assertThat(whole.headers().firstValue("Content-Type").orElse(""))
        .isEqualTo("application/octet-stream");
    for (String active :
        List.of(
            "text/javascript",
            "Application/X-JavaScript",
            "text/css",
            "image/svg%2Bxml",
            "text/xml",
            "application/xhtml%2Bxml",
            "text/xsl",
            "application/wasm",
            "multipart/x-mixed-replace;boundary=b",
            "text/plain;a=%22,text/html;%22")) {
      assertThat(downloadedType(client, url.replace("text/html", active)))
          .as(active)
          .isEqualTo("application/octet-stream");
    }
    for (String ordinary :
        List.of(
            "text/plain",
            "text/plain; charset=UTF-8",
            "text/calendar",
            "image/png",
            "application/pdf",
            "application/json",
            "message/rfc822",
            "application/x-unheard-of",
            "application/vnd.openxmlformats-officedocument.wordprocessingml.document")) {
      String accept = URLEncoder.encode(ordinary, StandardCharsets.UTF_8);
      assertThat(downloadedType(client, url.replace("text/html", accept))).isEqualTo(ordinary);
    }
    assertThat(whole.headers().firstValue("Content-Disposition"))
        .contains("attachment; filename*=UTF-8''a%22%0D%0AX%3A%20%C3%BC.html");
    assertThat(whole.headers().firstValue("Content-Security-Policy").orElse(""))
        .startsWith("sandbox");
    HttpResponse<String> part =
        client.send(client.request(url).header("Range", "bytes=200000-200024"));
    assertThat(part.statusCode()).isEqualTo(206);
    assertThat(part.body()).isEqualTo(page.substring(200_000, 200_025));
    HttpResponse<String> beyond =
        client.send(client.request(url).header("Range", "bytes=" + page.length() + "-"));
    assertThat(beyond.statusCode()).isEqualTo(416);
    assertThat(beyond.headers().firstValue("Content-Range")).contains("bytes */" + page.length());
    assertThat(client.send(client.request(url.replace(blob, "B0"))).statusCode()).isEqualTo(404);
  }

  private static String downloadedType(WebClient client, String url) throws Exception {
    return client.send(client.request(url)).headers().firstValue("Content-Type").orElseThrow();
  }

  @ParameterizedTest
  @EnumSource
  void anOversizedRequestGetsALimitErrorAndTheNextIsAnswered(HttpClient.Version version)
      throws Exception {
    WebClient client = WebClient.of(node, data, version);
    HttpResponse<String> refused = client.jmap(" ".repeat(10_500_000) + ECHO);
    assertThat(refused.statusCode()).isEqualTo(400);
    assertThat(refused.headers().firstValue("Content-Type").orElse(""))
        .startsWith("application/problem+json");
    JsonNode problem = WebClient.json(refused);
    assertThat(problem.path("type").asText()).isEqualTo("urn:ietf:params:jmap:error:limit");
    assertThat(problem.path("limit").asText()).isEqualTo("maxSizeRequest");
    assertThat(client.jmap(ECHO).statusCode()).isEqualTo(200);
    assertThat(WebClient.json(client.jmap("{")).path("type").asText())
        .isEqualTo("urn:ietf:params:jmap:error:notJSON");
  }

  @ParameterizedTest
  @EnumSource
  void anUnusableDownloadTypeIsReplaced(HttpClient.Version version) throws Exception {
    WebClient client = WebClient.of(node, data, version);
    String account =
        WebClient.json(client.send(client.request("/jmap/session")))
            .path("accounts")
            .fieldNames()
            .next();
    String blob =
        WebClient.json(
                client.send(
                    client
                        .request("/jmap/upload/" + account)
                        .POST(HttpRequest.BodyPublishers.ofString("x"))))
            .path("blobId")
            .asText();
    for (String type :
        List.of("", "/", "%00", "%ff", "a/b;c=%22%0d%0a%22", "[x]", "a/b" + ";c=d".repeat(1500))) {
      HttpResponse<String> download =
          client.send(
              client.request("/jmap/download/" + account + "/" + blob + "/x?accept=" + type));
      assertThat(download.statusCode()).as(type).isEqualTo(200);
      assertThat(download.headers().firstValue("Content-Type"))
          .as(type)
          .contains("application/octet-stream");
    }
  }
}
