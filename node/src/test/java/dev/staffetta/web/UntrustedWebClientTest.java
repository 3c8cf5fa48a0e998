package dev.staffetta.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.staffetta.config.ListenerService;
import dev.staffetta.node.TestNode;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Limits on untrusted HTTP clients, tested over raw sockets. */
@Tag("release")
final class UntrustedWebClientTest {
  private static final String CORE = "{\"using\":[\"urn:ietf:params:jmap:core\"],";

  private static final String SMALL = CORE + "\"methodCalls\":[[\"Core/echo\",{},\"0\"]]}";

  /** A request whose response exceeds the socket buffers. */
  private static final String LARGE =
      CORE + "\"methodCalls\":[[\"Core/echo\",{\"a\":\"" + "x".repeat(9_900_000) + "\"},\"0\"]]}";

  @TempDir private static Path data;
  private static TestNode node;

  @BeforeAll
  static void start() throws Exception {
    node =
        TestNode.start(
            data,
            "staffetta { web.header-timeout = 3s,"
                + " jmap { max-concurrent-requests = 1, max-upload-size = 64K } }");
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private static SSLSocket connect(String version) throws IOException {
    SSLSocket socket =
        (SSLSocket)
            WebClient.trusting(data)
                .getSocketFactory()
                .createSocket(InetAddress.getLoopbackAddress(), node.port(ListenerService.WEB));
    SSLParameters parameters = socket.getSSLParameters();
    parameters.setApplicationProtocols(new String[] {version});
    socket.setSSLParameters(parameters);
    socket.setSoTimeout(60_000);
    return socket;
  }

  /** Whether the server closes; fails when it waits for more. */
  private static boolean isClosed(Socket socket) throws IOException {
    InputStream in = socket.getInputStream();
    try {
      for (int read = 0; read >= 0; read = in.read()) {}
    } catch (SocketException e) {
      return true; // The server closed with unread input pending.
    }
    return true;
  }

  @Test
  void anEndlessHttp2HeaderClosesTheConnection() throws Exception {
    try (SSLSocket socket = connect("h2")) {
      OutputStream out = socket.getOutputStream();
      out.write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
      out.write(new byte[] {0, 0, 0, 4, 0, 0, 0, 0, 0});
      out.write(new byte[] {0, 0, 0, 1, 0, 0, 0, 0, 1});
      byte[] more = new byte[9 + 16_000];
      more[1] = 16_000 >> 8;
      more[2] = (byte) (16_000 & 0xff);
      more[3] = 9;
      more[8] = 1;
      try {
        for (int i = 0; i < 10; i++) {
          out.write(more);
        }
      } catch (SocketException e) {
        return; // Closed already.
      }
      assertThat(isClosed(socket)).isTrue();
    }
  }

  @Test
  void aClientThatNeverFinishesItsHeaderIsDisconnected() throws Exception {
    try (SSLSocket secured = connect("http/1.1");
        Socket plain =
            new Socket(InetAddress.getLoopbackAddress(), node.port(ListenerService.HTTP))) {
      plain.setSoTimeout(60_000);
      for (Socket socket : new Socket[] {secured, plain}) {
        socket
            .getOutputStream()
            .write("GET / HTTP/1.1\r\nHost: a\r\nX: ".getBytes(StandardCharsets.US_ASCII));
        await()
            .atMost(Duration.ofMinutes(1))
            .until(
                () -> {
                  try {
                    socket.getOutputStream().write('E');
                    return false;
                  } catch (IOException e) {
                    return true;
                  }
                });
      }
    }
  }

  @Test
  void anUnfinishedRequestBodyTimesOutWith503() throws Exception {
    try (SSLSocket socket = connect("http/1.1")) {
      OutputStream out = socket.getOutputStream();
      out.write(
          ("POST /login HTTP/1.1\r\nHost: a\r\nContent-Type: application/json\r\n"
                  + "Content-Length: 90\r\n\r\n{")
              .getBytes(StandardCharsets.US_ASCII));
      byte[] beginning = socket.getInputStream().readNBytes("HTTP/1.1 503".length());
      assertThat(new String(beginning, StandardCharsets.US_ASCII)).isEqualTo("HTTP/1.1 503");
    }
  }

  /** Closing while the client is still sending would reset the connection and lose the response. */
  @Test
  void anOversizedBodyIsDrainedAndRejectedAndTheConnectionStaysUsable() throws Exception {
    try (SSLSocket socket = connect("http/1.1")) {
      OutputStream out = socket.getOutputStream();
      out.write(
          ("POST /login HTTP/1.1\r\nHost: a\r\nContent-Type: "
                  + "application/json\r\nContent-Length: 30000\r\n\r\n")
              .getBytes(StandardCharsets.US_ASCII));
      for (int i = 0; i < 300; i++) {
        out.write(" ".repeat(100).getBytes(StandardCharsets.US_ASCII));
      }
      out.write(
          "GET /page/alive HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n"
              .getBytes(StandardCharsets.US_ASCII));
      String answers =
          new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
      assertThat(answers).startsWith("HTTP/1.1 400").contains("maxSizeRequest", "HTTP/1.1 204");
    }
  }

  private static String ask(String request) throws IOException {
    try (SSLSocket socket = connect("http/1.1")) {
      socket.getOutputStream().write((request + "\r\n\r\n").getBytes(StandardCharsets.ISO_8859_1));
      StringBuilder answer = new StringBuilder();
      InputStream in = socket.getInputStream();
      for (int next = in.read(); next >= 0; next = in.read()) {
        answer.append((char) next);
        if (request.contains("Upgrade") && answer.indexOf("\r\n\r\n") >= 0) {
          break;
        }
      }
      return answer.toString();
    }
  }

  @Test
  void sessionUrlsUseTheHostHeaderOfTheRequest() throws Exception {
    for (String host : new String[] {"mail.example.org", "mail.example.org:8443", "[::1]:10443"}) {
      assertThat(
              ask(
                  "GET /jmap/session HTTP/1.1\r\nConnection: close\r\nAuthorization: "
                      + login()
                      + "\r\nHost: "
                      + host))
          .contains("\"apiUrl\":\"https://" + host + "/jmap/api\"")
          .contains("X-Content-Type-Options: nosniff");
    }
  }

  @Test
  void aCrossOriginWebSocketCannotUseTheSessionCookie() throws Exception {
    WebClient client = WebClient.of(node, data, HttpClient.Version.HTTP_1_1);
    HttpResponse<String> in =
        client.send(
            client
                .anonymous("/login")
                .header("Content-Type", "application/json")
                .POST(
                    HttpRequest.BodyPublishers.ofString(
                        "{\"address\":\""
                            + TestNode.ALICE
                            + "\",\"password\":\""
                            + TestNode.PASSWORD
                            + "\"}")));
    String cookie = in.headers().firstValue("Set-Cookie").orElseThrow().replaceFirst(";.*", "");
    String upgrade =
        "GET /jmap/ws HTTP/1.1\r\nHost: mail.example.org\r\nConnection: Upgrade\r\n"
            + "Upgrade: websocket\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Protocol: jmap\r\n"
            + "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\nCookie: "
            + cookie
            + "\r\nOrigin: ";
    assertThat(ask(upgrade + "https://mail.example.org")).startsWith("HTTP/1.1 101 ");
    for (String other :
        new String[] {
          "https://www.example.org",
          "https://mail.example.org:8443",
          "http://mail.example.org",
          "null"
        }) {
      assertThat(ask(upgrade + other)).as(other).startsWith("HTTP/1.1 401 ");
    }
  }

  private static String login() {
    return "Basic "
        + Base64.getEncoder()
            .encodeToString(
                (TestNode.ALICE + ":" + TestNode.PASSWORD).getBytes(StandardCharsets.US_ASCII));
  }

  /** An occasional byte would defeat an idle timeout. */
  @Test
  void aTricklingUploadIsDisconnected() throws Exception {
    WebClient client = WebClient.of(node, data, HttpClient.Version.HTTP_1_1);
    String account =
        WebClient.json(client.send(client.request("/jmap/session")))
            .path("accounts")
            .fieldNames()
            .next();
    try (SSLSocket socket = connect("http/1.1")) {
      OutputStream out = socket.getOutputStream();
      out.write(
          """
          POST /jmap/upload/%s HTTP/1.1
          Host: a
          Authorization: %s
          Content-Type: text/plain
          Content-Length: 60000

          """
              .formatted(account, login())
              .replace("\n", "\r\n")
              .getBytes(StandardCharsets.US_ASCII));
      await()
          .atMost(Duration.ofMinutes(1))
          .until(
              () -> {
                try {
                  out.write('a');
                  return false;
                } catch (IOException e) {
                  return true;
                }
              });
    }
  }

  private static void awaitRoom(WebClient client) {
    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(() -> assertThat(client.jmap(SMALL).statusCode()).isEqualTo(200));
  }

  @Test
  void anUnreadWebSocketResponseCountsAsAConcurrentRequestUntilReadOrClosed() throws Exception {
    WebClient client = WebClient.of(node, data, HttpClient.Version.HTTP_1_1);
    for (boolean isTaken : new boolean[] {true, false}) {
      CountDownLatch begun = new CountDownLatch(1);
      WebSocket socket =
          client
              .http()
              .newWebSocketBuilder()
              .subprotocols("jmap")
              .header("Authorization", login())
              .buildAsync(
                  URI.create("wss://localhost:" + node.port(ListenerService.WEB) + "/jmap/ws"),
                  new WebSocket.Listener() {
                    @Override
                    public CompletionStage<?> onText(
                        WebSocket from, CharSequence text, boolean isLast) {
                      // Requests no further data yet.
                      begun.countDown();
                      return null;
                    }
                  })
              .get(60, TimeUnit.SECONDS);
      socket
          .sendText(LARGE.replaceFirst("\\{", "{\"@type\":\"Request\","), true)
          .get(60, TimeUnit.SECONDS);
      assertThat(begun.await(60, TimeUnit.SECONDS)).isTrue();
      assertThat(WebClient.json(client.jmap(SMALL)).path("limit").asText())
          .isEqualTo("maxConcurrentRequests");
      if (isTaken) {
        socket.request(Long.MAX_VALUE);
        awaitRoom(client);
      }
      socket.abort();
      awaitRoom(client);
    }
  }

  @Test
  void anUnreadResponseCountsAsAConcurrentRequest() throws Exception {
    WebClient client = WebClient.of(node, data, HttpClient.Version.HTTP_1_1);
    HttpResponse<InputStream> unread =
        client
            .http()
            .send(
                client
                    .request("/jmap/api")
                    .header("Content-Type", "application/json")
                    .POST(HttpRequest.BodyPublishers.ofString(LARGE))
                    .build(),
                HttpResponse.BodyHandlers.ofInputStream());
    assertThat(unread.statusCode()).isEqualTo(200);
    JsonNode refused = WebClient.json(client.jmap(SMALL));
    assertThat(refused.path("limit").asText()).isEqualTo("maxConcurrentRequests");

    try (InputStream body = unread.body()) {
      assertThat(body.readAllBytes().length).isGreaterThan(9_900_000);
    }
    awaitRoom(client);
  }
}
