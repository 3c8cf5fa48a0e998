package dev.staffetta.store.link;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;

/** Probes a node's machine to find out whether the node's process has exited. */
public final class ProcessExitProbe {
  /** For a machine to answer, and for it to close all that an ended process had open. */
  private static final Duration TIMEOUT = Duration.ofMillis(500);

  /** A connection that is kept for so long is one of a process that lives. */
  private static final int ALIVE_THRESHOLD_MILLIS = 100;

  private static final int RETRY_DELAY_MILLIS = 10;

  private ProcessExitProbe() {}

  /** What a machine says of an address. */
  private enum ProbeResult {
    /** Nothing listens there. */
    GONE,
    /** Somebody takes connections, and closes them at once. */
    ENDING,
    /** Anything else, or nothing. */
    OTHER
  }

  /**
   * Whether the machine answers and says that nothing listens at the address. A machine that says
   * nothing proves nothing, nor does a process that hangs. Blocks for a second at most, and for a
   * look at the name.
   *
   * @param port of a listener that waits for what the other side says first
   */
  public static boolean hasExited(String host, int port) {
    long began = System.nanoTime();
    ProbeResult word = ask(host, port);
    while (word == ProbeResult.ENDING && System.nanoTime() - began < TIMEOUT.toNanos()) {
      try {
        Thread.sleep(RETRY_DELAY_MILLIS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return false;
      }
      word = ask(host, port);
    }
    return word == ProbeResult.GONE;
  }

  private static ProbeResult ask(String host, int port) {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(host, port), (int) TIMEOUT.toMillis());
      socket.setSoTimeout(ALIVE_THRESHOLD_MILLIS);
      return isClosed(socket) ? ProbeResult.ENDING : ProbeResult.OTHER;
    } catch (ConnectException e) {
      // It is thrown for a network that is out of reach too.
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
