package dev.staffetta.store.link;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;

/** Probes a node's machine to find out whether the node's process has exited. */
public final class ProcessEnd {
  /** For a machine to answer, and for it to close all that an ended process had open. */
  private static final Duration PATIENCE = Duration.ofMillis(500);

  /** A connection that is kept for so long is one of a process that lives. */
  private static final int KEPT_MILLIS = 100;

  private static final int PAUSE_MILLIS = 10;

  private ProcessEnd() {}

  /** What a machine says of an address. */
  private enum Word {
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
  public static boolean isCertain(String host, int port) {
    long began = System.nanoTime();
    Word word = ask(host, port);
    while (word == Word.ENDING && System.nanoTime() - began < PATIENCE.toNanos()) {
      try {
        Thread.sleep(PAUSE_MILLIS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return false;
      }
      word = ask(host, port);
    }
    return word == Word.GONE;
  }

  private static Word ask(String host, int port) {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(host, port), (int) PATIENCE.toMillis());
      socket.setSoTimeout(KEPT_MILLIS);
      return isClosed(socket) ? Word.ENDING : Word.OTHER;
    } catch (ConnectException e) {
      // It is thrown for a network that is out of reach too.
      return String.valueOf(e.getMessage()).contains("refused") ? Word.GONE : Word.OTHER;
    } catch (IOException e) {
      return Word.OTHER;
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
