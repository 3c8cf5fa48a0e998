package dev.staffetta.web;

import static dev.staffetta.node.TestNode.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.node.TestNode;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.file.Path;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a logged-in client sends costs a bounded amount, and only that client. */
final class RequestLimitsTest {
  @TempDir private static Path data;
  private static TestNode node;
  private static WebClient client;

  @BeforeAll
  static void start() throws Exception {
    node =
        TestNode.start(
            data, "staffetta.web.header-timeout = 3s, staffetta.jmap.max-concurrent-requests = 1");
    client = WebClient.of(node, data, HttpClient.Version.HTTP_1_1);
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @Test
  void aBlobIdWithThousandsOfPartNumbersIsNotFound() throws Exception {
    String account =
        WebClient.json(client.send(client.request("/jmap/session")))
            .path("accounts")
            .fieldNames()
            .next();
    String blobId = "B" + "0".repeat(32) + "_1".repeat(3900);
    assertThat(
            client
                .send(client.request("/jmap/download/" + account + "/" + blobId + "/x"))
                .statusCode())
        .isEqualTo(404);
  }

  @Test
  void anUnfinishedMessageCountsAgainstItsAccountUntilItsSocketIsClosedForStalling()
      throws Exception {
    BlockingQueue<String> toStalled = new LinkedBlockingQueue<>();
    BlockingQueue<String> toOther = new LinkedBlockingQueue<>();
    WebSocket stalled = JmapSockets.open(client, toStalled);
    WebSocket other = JmapSockets.open(client, toOther);
    // A first round trip, so that the unfinished message is read at once.
    assertThat(echoInTwoFrames(stalled, toStalled)).contains("Core/echo");
    await(stalled.sendText("{", false));
    Awaitility.await()
        .until(
            () -> echoInTwoFrames(other, toOther),
            answer -> answer.contains("maxConcurrentRequests"));
    assertThat(toStalled.poll(60, TimeUnit.SECONDS)).isEqualTo(JmapSockets.CLOSED);
    assertThat(echoInTwoFrames(other, toOther)).contains("Core/echo");
    other.abort();
  }

  private static String echoInTwoFrames(WebSocket socket, BlockingQueue<String> answers)
      throws InterruptedException {
    await(
        socket.sendText(
            "{\"@type\":\"Request\",\"using\":[\"urn:ietf:params:jmap:core\"],", false));
    await(socket.sendText("\"methodCalls\":[[\"Core/echo\",{},\"0\"]]}", true));
    return answers.poll(60, TimeUnit.SECONDS);
  }
}
