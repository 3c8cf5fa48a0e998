package dev.staffetta.store.link;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;

/** Probes a node's machine to find out whether the node's process has exited. */
public final class ProcessExitProbe {
  /** How long a machine may take to answer, and to close the sockets of an exited process. */
  private static final Duration TIMEOUT = Duration.ofMillis(500);

  /** A connection that stays open for this long belongs to a live process. */
  private static final int ALIVE_THRESHOLD_MILLIS = 100;

  private static final int RETRY_DELAY_MILLIS = 10;

  private ProcessExitProbe() {}

  /** The result of one connection attempt. */
  private enum ProbeResult {
    /** The connection was refused: nothing listens at the address. */
    GONE,
    /** The connection was accepted, and closed immediately. */
    ENDING,
    /** Any other result, including no response. */
    OTHER
  }

  /**
   * Whether the machine refuses connections to the address. An unresponsive machine proves nothing,
   * nor does a hung process. Blocks for at most a second, plus the name lookup.
   *
   * @param port the port of a listener that waits for the client to speak first
   */
  public static boolean hasExited(String host, int port) {
    long startNanos = System.nanoTime();
    ProbeResult result = probe(host, port);
    while (result == ProbeResult.ENDING && System.nanoTime() - startNanos < TIMEOUT.toNanos()) {
      try {
        Thread.sleep(RETRY_DELAY_MILLIS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return false;
      }
      result = probe(host, port);
    }
    return result == ProbeResult.GONE;
  }

  private static ProbeResult probe(String host, int port) {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(host, port), (int) TIMEOUT.toMillis());
      socket.setSoTimeout(ALIVE_THRESHOLD_MILLIS);
      return isClosed(socket) ? ProbeResult.ENDING : ProbeResult.OTHER;
    } catch (ConnectException e) {
      // ConnectException is also thrown for an unreachable network.
      return String.valueOf(e.getMessage()).contains("refused")
          ? ProbeResult.GONE
          : ProbeResult.OTHER;
    } catch (IOException e) {
      return ProbeResult.OTHER;
    }
  }

  private static boolean isClosed(Socket socket) {
    try {
      return socket.getInputStream().read() < 0;
    } catch (SocketTimeoutException e) {
      return false;
    } catch (IOException reset) {
      return true;
    }
  }
}
