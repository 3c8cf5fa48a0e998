package dev.staffetta.web;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.staffetta.node.TestNode;
import java.net.http.HttpClient;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Uploads that are rejected while the client is still sending. */
@Tag("release")
final class LargeUploadTest {
  private static final int MIB = 1 << 20;

  @TempDir private static Path data;
  private static TestNode node;

  @BeforeAll
  static void start() throws Exception {
    node = TestNode.start(data, "staffetta.jmap.max-upload-size = 10M");
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @ParameterizedTest
  @EnumSource
  void anOversizedUploadGetsTheMaxSizeUploadError(HttpClient.Version version) throws Exception {
    WebClient client = WebClient.of(node, data, version);
    JsonNode session = WebClient.json(client.send(client.request("/jmap/session")));
    String path = "/jmap/upload/" + session.path("accounts").fieldNames().next();
    for (int size : new int[] {10 * MIB + 1, 60 * MIB}) {
      HttpResponse<String> refused =
          client.send(client.request(path).POST(BodyPublishers.ofByteArray(new byte[size])));
      assertThat(WebClient.json(refused).path("limit").asText()).isEqualTo("maxSizeUpload");
    }
    byte[] whole = new byte[10 * MIB];
    assertThat(
            client.send(client.request(path).POST(BodyPublishers.ofByteArray(whole))).statusCode())
        .isEqualTo(201);
    assertThat(
            client
                .send(
                    client
                        .request(path, TestNode.ALICE, "wrong")
                        .POST(BodyPublishers.ofByteArray(whole)))
                .statusCode())
        .isEqualTo(401);
    assertThat(
            client
                .send(
                    client.request("/jmap/upload/somebody").POST(BodyPublishers.ofByteArray(whole)))
                .statusCode())
        .isEqualTo(404);
  }
}
