package dev.staffetta.load.network;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Forwards connections from a port of {@link #HOST} to the same port of 127.0.0.1, with a delay in
 * each direction. Thread-safe.
 */
final class DelayProxy implements AutoCloseable {
  static final String HOST = "127.0.0.2";

  private static final int BUFFER_BYTES = 64 * 1024;

  private final ServerSocket listener = new ServerSocket();
  private final AtomicLong delayedBytes = new AtomicLong();
  private volatile Duration roundTrip = Duration.ZERO;

  /** Begins with no delay. */
  DelayProxy(int port) throws IOException {
    listener.bind(new InetSocketAddress(HOST, port));
    start(this::accept);
  }

  void set(Duration newRoundTrip) {
    roundTrip = newRoundTrip;
  }

  long delayedBytes() {
    return delayedBytes.get();
  }

  /** Stops listening. A connection ends when its two ends close it. */
  @Override
  public void close() throws IOException {
    listener.close();
  }

  private void accept() {
    try {
      while (true) {
        Socket client = listener.accept();
        start(() -> serve(client));
      }
    } catch (IOException closed) {
      // The proxy was closed.
    }
  }

  private void serve(Socket client) {
    try (client;
        Socket server = new Socket()) {
      // TCP's handshake.
      DelayLine.waitUntil(System.nanoTime() + roundTrip.toNanos());
      server.connect(
          new InetSocketAddress(InetAddress.getLoopbackAddress(), listener.getLocalPort()));
      client.setTcpNoDelay(true);
      server.setTcpNoDelay(true);
      Thread requests = start(() -> forward(client, server));
      forward(server, client);
      requests.join();
    } catch (IOException refused) {
      // The client sees its connection close.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void forward(Socket from, Socket to) {
    try {
      DelayLine line = new DelayLine(to.getOutputStream());
      try {
        copy(from.getInputStream(), line);
      } finally {
        line.finish();
        to.shutdownOutput();
      }
    } catch (IOException reset) {
      // The other end has been told, or is gone.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void copy(InputStream in, DelayLine line) throws IOException, InterruptedException {
    byte[] buffer = new byte[BUFFER_BYTES];
    for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
      Duration oneWay = Duration.ofNanos(roundTrip.toNanos() / 2);
      delayedBytes.addAndGet(oneWay.isZero() ? 0 : read);
      line.write(Arrays.copyOf(buffer, read), oneWay);
    }
  }

  private static Thread start(Runnable task) {
    Thread thread = new Thread(task, "delay-proxy");
    thread.setDaemon(true);
    thread.start();
    return thread;
  }
}
