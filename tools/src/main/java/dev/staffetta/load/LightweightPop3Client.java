package dev.staffetta.load;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;

/**
 * A POP3 client that costs next to nothing beside the server: it looks only at the beginning and
 * the end of a response. One command at a time, by one thread.
 */
final class LightweightPop3Client implements AutoCloseable {
  private static final byte[] END_OF_LINE = "\r\n".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] END_OF_TEXT = "\r\n.\r\n".getBytes(StandardCharsets.US_ASCII);

  private final Socket socket = new Socket();
  private final InputStream in;

  /** Holds the last response; grows with the longest. */
  private byte[] buffer = new byte[64 * 1024];

  /** Connects and reads the greeting. */
  LightweightPop3Client(int port, Duration replyTimeout) throws IOException {
    socket.setTcpNoDelay(true);
    socket.setSoTimeout(Math.toIntExact(replyTimeout.toMillis()));
    socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
    in = socket.getInputStream();
    readUntil(END_OF_LINE);
  }

  /** Sends a command whose response is one line, and returns that. */
  String ok(String command) throws IOException {
    send(command);
    int length = readUntil(END_OF_LINE);
    return new String(buffer, 0, length, StandardCharsets.UTF_8).strip();
  }

  /** Sends a command whose response ends with a dot, and returns how many bytes that has. */
  int text(String command) throws IOException {
    send(command);
    return readUntil(END_OF_TEXT);
  }

  private void send(String command) throws IOException {
    socket.getOutputStream().write((command + "\r\n").getBytes(StandardCharsets.UTF_8));
  }

  private int readUntil(byte[] end) throws IOException {
    int length = 0;
    do {
      if (length == buffer.length) {
        buffer = Arrays.copyOf(buffer, 2 * length);
      }
      int count = in.read(buffer, length, buffer.length - length);
      if (count < 0) {
        throw new EOFException("closed by the server");
      }
      length += count;
      if (buffer[0] != '+') {
        throw new IOException("POP3: " + new String(buffer, 0, length, StandardCharsets.UTF_8));
      }
    } while (length < end.length
        || !Arrays.equals(buffer, length - end.length, length, end, 0, end.length));
    return length;
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
