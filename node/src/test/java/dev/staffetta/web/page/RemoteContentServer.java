package dev.staffetta.web.page;

import com.google.common.base.Splitter;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * A tracking server that records all connections and requests. Each connection has its own thread,
 * because browsers open some that never send plain HTTP, and those must not block others.
 */
final class RemoteContentServer implements AutoCloseable {
  private static final String HEADER =
      "HTTP/1.1 200 OK\r\nContent-Type: image/gif\r\nConnection: close\r\n\r\n";
  private static final byte[] PICTURE =
      Base64.getDecoder().decode("R0lGODlhAQABAAAAACwAAAAAAQABAAA=");

  /** The first byte of a TLS handshake record (RFC 8446 5.1). */
  private static final int HANDSHAKE = 22;

  private final Queue<String> requestedPaths = new ConcurrentLinkedQueue<>();
  private final Queue<Socket> connections = new ConcurrentLinkedQueue<>();
  private final ServerSocket listener;

  private RemoteContentServer(ServerSocket listener) {
    this.listener = listener;
  }

  static RemoteContentServer open() throws IOException {
    RemoteContentServer server =
        new RemoteContentServer(new ServerSocket(0, 0, InetAddress.getLoopbackAddress()));
    begin(server::listen);
    return server;
  }

  private static void begin(Runnable work) {
    Thread thread = new Thread(work, "elsewhere");
    thread.setDaemon(true);
    thread.start();
  }

  private void listen() {
    try {
      while (true) {
        Socket connection = listener.accept();
        connections.add(connection);
        begin(() -> answer(connection));
      }
    } catch (IOException e) {
      // The test is over.
    }
  }

  private void answer(Socket connection) {
    try (connection;
        BufferedReader in =
            new BufferedReader(
                new InputStreamReader(connection.getInputStream(), StandardCharsets.ISO_8859_1))) {
      if (in.read() == HANDSHAKE) {
        requestedPaths.add("something by TLS");
        return;
      }
      List<String> header = in.lines().takeWhile(line -> !line.isEmpty()).toList();
      if (!header.isEmpty()) {
        requestedPaths.add(Splitter.on(' ').splitToList(header.get(0)).get(1));
        connection.getOutputStream().write(HEADER.getBytes(StandardCharsets.US_ASCII));
        connection.getOutputStream().write(PICTURE);
      }
    } catch (IOException | UncheckedIOException e) {
      // The browser closed the connection, or the test is over.
    }
  }

  /** As {@code 127.0.0.1:PORT}. */
  String host() {
    return "127.0.0.1:" + listener.getLocalPort();
  }

  /** The number of connections, including speculative ones without a request. */
  int visits() {
    return connections.size();
  }

  /** The requested paths. */
  Queue<String> asked() {
    return requestedPaths;
  }

  @Override
  public void close() throws IOException {
    listener.close();
    for (Socket connection : connections) {
      connection.close();
    }
  }
}
