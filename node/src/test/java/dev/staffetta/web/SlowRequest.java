package dev.staffetta.web;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.ByteStreams;
import com.google.common.io.CountingInputStream;
import dev.staffetta.admin.ApiClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import javax.net.ssl.SSLException;

/** An HTTP/1.1 request that the server has authenticated, and that now waits for its client. */
public record SlowRequest(Socket socket, String body) {

  /** Returns once the server asks for the body, which is written with ' for ". */
  public static SlowRequest begin(ApiClient client, String request, String json)
      throws IOException {
    ApiClient expecting =
        client
            .with("Expect", "100-continue")
            .with("Content-Type", "application/json")
            .with("Content-Length", Integer.toString(json.length()));
    SlowRequest slow = new SlowRequest(send(expecting, request), json.replace('\'', '"'));
    assertThat(slow.readStatus()).as(request).isEqualTo(100);
    return slow;
  }

  /** Returns once the response has begun. */
  public static SlowRequest pause(ApiClient client, String request) throws IOException {
    SlowRequest slow = new SlowRequest(send(client.with("Connection", "close"), request), "");
    assertThat(slow.readStatus()).as(request).isEqualTo(200);
    return slow;
  }

  /** Sends the body, and returns the response's status. */
  public int finish() throws IOException {
    try (socket) {
      socket.getOutputStream().write(body.getBytes(ISO_8859_1));
      return readStatus();
    }
  }

  /** The bytes that arrive until the connection is closed or reset. */
  public long countRest() throws IOException {
    CountingInputStream rest = new CountingInputStream(socket.getInputStream());
    try (socket) {
      return ByteStreams.exhaust(rest);
    } catch (SocketException | SSLException reset) {
      return rest.getCount();
    }
  }

  private static Socket send(ApiClient client, String request) throws IOException {
    Socket socket = client.http().sslContext().getSocketFactory().createSocket();
    socket.setReceiveBufferSize(64 << 10);
    socket.setSoTimeout(60_000);
    socket.connect(
        new InetSocketAddress(
            InetAddress.getLoopbackAddress(), URI.create(client.origin()).getPort()));
    StringBuilder head = new StringBuilder(request + " HTTP/1.1\r\nHost: localhost\r\n");
    client.headers().forEach((name, value) -> head.append(name + ": " + value + "\r\n"));
    socket.getOutputStream().write((head + "\r\n").getBytes(ISO_8859_1));
    return socket;
  }

  private int readStatus() throws IOException {
    StringBuilder head = new StringBuilder();
    while (head.indexOf("\r\n\r\n") < 0) {
      int next = socket.getInputStream().read();
      assertThat(next).as("the byte after '%s'", head).isNotNegative();
      head.append((char) next);
    }
    return Integer.parseInt(head.substring(9, 12));
  }
}
