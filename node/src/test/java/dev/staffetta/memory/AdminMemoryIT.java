package dev.staffetta.memory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.admin.ApiClient;
import dev.staffetta.admin.DeclaredRoutes;
import dev.staffetta.admin.endpoint.Operation;
import dev.staffetta.admin.endpoint.Payload;
import dev.staffetta.memory.AdminLoads.Load;
import dev.staffetta.web.WebClient;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** No admin or SCIM request within the limits ends a node, or keeps it from serving others. */
@ExtendWith(SmallHeapNode.Shared.class)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class AdminMemoryIT {
  /** The default of {@code admin.max-connections}, less a few for the health checks. */
  private static final int CONNECTIONS = 58;

  private static final List<Operation<?, ?>> OPERATIONS = DeclaredRoutes.table().operations();
  private static final int SCIM_BODY_BYTES = 256 * 1024;

  private static AdminLoads loads;

  @BeforeAll
  static void fill(SmallHeapNode node) throws IOException {
    loads = new AdminLoads(node);
  }

  static Stream<Load> loads() {
    return OPERATIONS.stream().flatMap(operation -> loads.of(operation).stream());
  }

  static Stream<Load> validLoads() {
    return loads().filter(Load::isValid);
  }

  @Order(1)
  @ParameterizedTest
  @MethodSource("validLoads")
  void theLargestDocumentedInputIsAccepted(Load load, SmallHeapNode node) throws Exception {
    HttpRequest request = loads.request(load.operation(), load.body().get());

    HttpResponse<String> response =
        node.runAtOnce(
                1, i -> node.admin().http().send(request, HttpResponse.BodyHandlers.ofString()))
            .get(0);

    assertThat(response.statusCode()).as(response::body).isBetween(200, 204);
  }

  @Test
  void aBodyAboveTheLimitIsRefusedBeforeItIsSent(SmallHeapNode node) throws IOException {
    for (Operation<?, ?> operation : OPERATIONS) {
      if (!(operation.request() instanceof Payload.None) && !operation.streamsBody()) {
        long limit = operation.maxBodyBytes(AdminLoads.DEFAULT_BODY_BYTES);

        assertThat(announce(loads.request(operation, new byte[0]), limit + 1))
            .as(operation.id())
            .startsWith("HTTP/1.1 400")
            .contains("larger than " + limit + " bytes");
      }
    }
  }

  @Test
  void allOperationsRunAtOnce(SmallHeapNode node) throws Exception {
    Queue<Load> waiting = new ConcurrentLinkedQueue<>(loads().toList());

    node.runAtOnce(
        CONNECTIONS / 2,
        index -> {
          for (Load load = waiting.poll(); load != null; load = waiting.poll()) {
            HttpRequest request = loads.request(load.operation(), load.body().get());
            assertAnswered(load, begin(node, load, request));
            assertHealthChecksAnswer(node);
          }
          return index;
        });
  }

  @Tag("release")
  @ParameterizedTest
  @MethodSource("loads")
  void runsOnAllConnections(Load load, SmallHeapNode node) throws Exception {
    HttpRequest request = loads.request(load.operation(), load.body().get());

    List<Optional<HttpResponse<InputStream>>> unread =
        node.runAtOnce(CONNECTIONS, i -> begin(node, load, request));

    assertHealthChecksAnswer(node);
    node.runAtOnce(CONNECTIONS, i -> assertAnswered(load, unread.get(i)));
  }

  @Tag("release")
  @Test
  void theLargestScimRequestsOfManyTenantsRunAtOnce(SmallHeapNode node) throws Exception {
    WebClient web = node.web("");
    ApiClient anonymous =
        new ApiClient(web.http(), "https://localhost:" + node.server().ports().web(), Map.of());
    String padding = "{},".repeat(SCIM_BODY_BYTES / 3 - 100);

    List<List<Integer>> statuses =
        node.runAtOnce(
            32,
            index -> {
              String domain = node.newDomain();
              String token =
                  node.admin()
                      .ok(
                          "POST /v1/tokens",
                          "{'name':'idp','scim':true,'domains':['" + domain + "']}")
                      .path("token")
                      .asText();
              ApiClient scim = anonymous.withToken(token);
              return List.of(
                  scim.status(
                      "POST /scim/v2/Users",
                      "{'userName':'ada@" + domain + "','x':[" + padding + "{}]}"),
                  scim.status(
                      "POST /scim/v2/Groups", "{'displayName':'all','x':[" + padding + "{}]}"));
            });

    assertThat(statuses).contains(List.of(201, 201));
    assertThat(statuses.stream().flatMap(List::stream)).isSubsetOf(201, 503);
  }

  /** A streamed body is refused at its first error, and its sender may only see the close. */
  private static Optional<HttpResponse<InputStream>> begin(
      SmallHeapNode node, Load load, HttpRequest request) throws IOException, InterruptedException {
    try {
      return Optional.of(
          node.admin().http().send(request, HttpResponse.BodyHandlers.ofInputStream()));
    } catch (IOException closed) {
      if (!load.operation().streamsBody() || closed instanceof HttpTimeoutException) {
        throw closed;
      }
      return Optional.empty();
    }
  }

  private static int assertAnswered(Load load, Optional<HttpResponse<InputStream>> answer)
      throws IOException {
    return answer.isPresent() ? assertAnswered(load, answer.get()) : 0;
  }

  private static int assertAnswered(Load load, HttpResponse<InputStream> response)
      throws IOException {
    try (InputStream body = response.body()) {
      String beginning = new String(body.readNBytes(300), StandardCharsets.UTF_8);
      assertThat(response.statusCode())
          .as("%s: %s", load, beginning)
          .matches(status -> status < 500 || status == 503)
          .isNotIn(401, 413);
      assertThat(beginning).as("%s", load).doesNotContain("the body is larger");
      body.transferTo(OutputStream.nullOutputStream());
    } catch (IOException abortedForItsMemory) {
      // The node may abort a response that its client has left unread.
      assertThat(response.statusCode()).as("%s", load).isEqualTo(200);
    }
    return response.statusCode();
  }

  private static void assertHealthChecksAnswer(SmallHeapNode node) throws IOException {
    assertThat(node.admin().status("GET /alive")).isEqualTo(200);
    node.admin().ok("GET /v1/status");
  }

  /** Sends only the header of a request, and returns the response. */
  private static String announce(HttpRequest request, long length) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), request.uri().getPort())) {
      socket.setSoTimeout(Math.toIntExact(SmallHeapNode.TIMEOUT.toMillis()));
      String header =
          "%s %s?%s HTTP/1.1\r\nHost: localhost\r\nAuthorization: %s\r\nContent-Length: %d\r\n\r\n"
              .formatted(
                  request.method(),
                  request.uri().getRawPath(),
                  request.uri().getRawQuery(),
                  request.headers().firstValue("Authorization").orElseThrow(),
                  length);
      socket.getOutputStream().write(header.getBytes(StandardCharsets.US_ASCII));
      StringBuilder response = new StringBuilder();
      for (int next = 0; next != '}' && next >= 0; response.append((char) next)) {
        next = socket.getInputStream().read();
      }
      return response.toString();
    }
  }
}
