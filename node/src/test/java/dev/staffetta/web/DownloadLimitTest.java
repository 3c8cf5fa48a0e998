package dev.staffetta.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.staffetta.node.TestNode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DownloadLimitTest {
  private static final int HEADERS = 1;
  private static final int RST_STREAM = 3;
  private static final int SETTINGS = 4;
  private static final int END_STREAM_AND_HEADERS = 5;
  private static final byte[] ZERO_INITIAL_WINDOW = {0, 4, 0, 0, 0, 0};
  private static final byte[] CANCEL = {0, 0, 0, 8};

  @TempDir private Path data;
  private final List<Socket> sockets = new ArrayList<>();

  @AfterEach
  void closeSockets() throws IOException {
    for (Socket socket : sockets) {
      socket.close();
    }
  }

  @Test
  void stalledDownloadsAreLimitedAndEveryEndingFreesItsSlot() throws Exception {
    try (TestNode node = TestNode.start(data, "")) {
      WebClient client = WebClient.of(node, data, HttpClient.Version.HTTP_1_1);
      String account =
          WebClient.json(client.send(client.request("/jmap/session")))
              .path("accounts")
              .fieldNames()
              .next();
      HttpRequest.Builder upload =
          client
              .request("/jmap/upload/" + account)
              .POST(HttpRequest.BodyPublishers.ofString("x".repeat(60_000)));
      String blob = WebClient.json(client.send(upload)).path("blobId").asText();
      HttpRequest.Builder download =
          client.request("/jmap/download/" + account + "/" + blob + "/x");
      awaitStatus(client, download, 200);
      for (int i = 0; i < 5; i++) {
        stall(download.build(), 100);
      }
      awaitStatus(client, download, 503);

      sendFrame(sockets.get(0), RST_STREAM, 0, 1, CANCEL);
      awaitStatus(client, download, 200);

      // One slot is free, so a single leak would refuse all that follows.
      client.send(download.copy().method("HEAD", HttpRequest.BodyPublishers.noBody()));
      client.send(download.copy().header("Range", "bytes=70000-"));
      awaitStatus(client, download.copy().header("Range", "bytes=0-9"), 206);
      awaitStatus(client, download.copy().header("Range", "bytes=0-9,5000-5009"), 206);
      awaitStatus(client, download, 200);

      stall(download.build(), 2);
      awaitStatus(client, download, 503);
      sockets.get(0).close();
      awaitStatus(client, download, 200);
      closeSockets();
    }
  }

  private static void awaitStatus(WebClient client, HttpRequest.Builder request, int status) {
    await()
        .atMost(Duration.ofSeconds(30))
        .until(() -> client.send(request).statusCode(), actual -> actual == status);
  }

  /** Starts downloads on a new HTTP/2 connection whose flow control lets no body through. */
  private void stall(HttpRequest request, int streams) throws IOException {
    URI uri = request.uri();
    SSLSocket socket =
        (SSLSocket)
            WebClient.trusting(data).getSocketFactory().createSocket(uri.getHost(), uri.getPort());
    sockets.add(socket);
    socket.setSoTimeout(60_000);
    SSLParameters parameters = socket.getSSLParameters();
    parameters.setApplicationProtocols(new String[] {"h2"});
    socket.setSSLParameters(parameters);
    socket
        .getOutputStream()
        .write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
    sendFrame(socket, SETTINGS, 0, 0, ZERO_INITIAL_WINDOW);
    ByteArrayOutputStream header = new ByteArrayOutputStream();
    addField(header, ":method", "GET");
    addField(header, ":scheme", "https");
    addField(header, ":authority", uri.getAuthority());
    addField(header, ":path", uri.getPath());
    addField(header, "authorization", request.headers().firstValue("Authorization").orElseThrow());
    for (int i = 0; i < streams; i++) {
      sendFrame(socket, HEADERS, END_STREAM_AND_HEADERS, 2 * i + 1, header.toByteArray());
    }
    int responses = 0;
    while (responses < streams) {
      ByteBuffer frame = ByteBuffer.wrap(socket.getInputStream().readNBytes(9));
      socket.getInputStream().skipNBytes(frame.getInt(0) >>> 8);
      responses += frame.get(3) == HEADERS ? 1 : 0;
    }
  }

  /** Adds a literal field (RFC 7541 6.2.2). */
  private static void addField(ByteArrayOutputStream header, String name, String value) {
    header.write(0);
    for (String text : List.of(name, value)) {
      assertThat(text).hasSizeLessThan(127);
      header.write(text.length());
      header.writeBytes(text.getBytes(StandardCharsets.US_ASCII));
    }
  }

  private static void sendFrame(Socket socket, int type, int flags, int stream, byte[] payload)
      throws IOException {
    ByteBuffer frame = ByteBuffer.allocate(9 + payload.length);
    frame.putInt((payload.length << 8) | type).put((byte) flags).putInt(stream).put(payload);
    socket.getOutputStream().write(frame.array());
  }
}
