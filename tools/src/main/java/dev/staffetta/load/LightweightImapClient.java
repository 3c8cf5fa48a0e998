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
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An IMAP client with minimal CPU cost: it only scans for the end of each response. Not
 * thread-safe.
 */
public final class LightweightImapClient implements AutoCloseable {
  private static final Pattern EXISTS = Pattern.compile("\\* (\\d+) EXISTS");
  private static final int POLLED_FLAGS = 30;
  private static final byte[] OK = " OK ".getBytes(StandardCharsets.US_ASCII);

  private final Socket socket;
  private final InputStream in;

  /** Holds unread input from {@code next} to {@code end}; grows to fit the longest line. */
  private byte[] buffer;

  private int next;
  private int end;
  private int lastTag;

  /** Connects and reads the greeting. */
  LightweightImapClient(int port, Duration replyTimeout) throws IOException {
    this(new Socket(), port, replyTimeout, 256 * 1024);
  }

  /** Connects this socket, which may be a TLS socket, and reads the greeting. */
  public LightweightImapClient(Socket socket, int port, Duration replyTimeout, int bufferBytes)
      throws IOException {
    this.socket = socket;
    buffer = new byte[bufferBytes];
    socket.setTcpNoDelay(true);
    socket.setSoTimeout(Math.toIntExact(replyTimeout.toMillis()));
    socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
    in = socket.getInputStream();
    next = endOfLine();
  }

  /**
   * Sends a command and reads its answer to the end.
   *
   * @return how many bytes the answer has
   * @throws IOException when it is not OK
   */
  public long ok(String command) throws IOException {
    lastTag++;
    byte[] tag = ("q" + lastTag).getBytes(StandardCharsets.US_ASCII);
    socket
        .getOutputStream()
        .write(
            (new String(tag, StandardCharsets.US_ASCII) + " " + command + "\r\n")
                .getBytes(StandardCharsets.UTF_8));
    long bytes = 0;
    while (true) {
      int lineEnd = endOfLine();
      if (startsWith(next, tag)) {
        if (!startsWith(next + tag.length, OK)) {
          throw new IOException(
              command + ": " + new String(buffer, next, lineEnd - next, StandardCharsets.UTF_8));
        }
        bytes += lineEnd - next;
        next = lineEnd;
        return bytes;
      }
      bytes += skipResponse(lineEnd);
    }
  }

  /** Selects a folder, and returns the number of its messages. */
  public int select(String folder) throws IOException {
    Matcher exists = EXISTS.matcher(exchange("select SELECT " + folder, "select OK"));
    if (!exists.find()) {
      throw new IOException("SELECT " + folder + ": no EXISTS response");
    }
    return Integer.parseInt(exists.group(1));
  }

  /** A phone's poll: the folders, the newest 30 flags and one body. Returns the size of INBOX. */
  public int poll() throws IOException {
    ok("LIST \"\" *");
    int count = select("INBOX");
    fetchNewestFlags(count);
    ok("FETCH * (BODY.PEEK[])");
    return count;
  }

  /** Fetches the flags that a phone polls, of a mailbox with this many messages. */
  void fetchNewestFlags(int count) throws IOException {
    ok("FETCH " + Math.max(1, count - POLLED_FLAGS + 1) + ":* (UID FLAGS)");
  }

  /** Begins IDLE (RFC 2177). Notifications stay unread until {@link #endIdle}. */
  public void idle() throws IOException {
    exchange("idle IDLE", "+");
  }

  /** Ends IDLE, and returns whether new mail was announced. */
  public boolean endIdle() throws IOException {
    return exchange("DONE", "idle OK").contains(" EXISTS");
  }

  /** Sends a line, and returns the untagged responses before the expected one. */
  private String exchange(String sent, String expected) throws IOException {
    socket.getOutputStream().write((sent + "\r\n").getBytes(StandardCharsets.US_ASCII));
    StringBuilder untagged = new StringBuilder();
    while (true) {
      int lineEnd = endOfLine();
      String line = new String(buffer, next, lineEnd - next, StandardCharsets.UTF_8);
      next = lineEnd;
      if (line.startsWith(expected)) {
        return untagged.toString();
      }
      if (!line.startsWith("*")) {
        throw new IOException(sent + ": " + line);
      }
      untagged.append(line);
    }
  }

  /** Skips a response and its literals, given the end of its first line. */
  private long skipResponse(int firstLineEnd) throws IOException {
    long bytes = 0;
    int lineEnd = firstLineEnd;
    while (true) {
      long literal = literalBefore(lineEnd);
      bytes += lineEnd - next;
      next = lineEnd;
      if (literal < 0) {
        return bytes;
      }
      bytes += literal;
      skip(literal);
      lineEnd = endOfLine();
    }
  }

  /** The size that a line announces at its end as <code>{size}</code>; -1 for none. */
  private long literalBefore(int lineEnd) {
    int i = lineEnd - 3;
    if (i < next || buffer[i] != '}') {
      return -1;
    }
    long size = 0;
    long unit = 1;
    for (i--; i > next && buffer[i] >= '0' && buffer[i] <= '9'; i--) {
      size += unit * (buffer[i] - '0');
      unit *= 10;
    }
    return buffer[i] == '{' && unit > 1 ? size : -1;
  }

  private void skip(long count) throws IOException {
    long left = count;
    while (left > end - next) {
      left -= end - next;
      next = end;
      fill();
    }
    next += (int) left;
  }

  /** Buffers a whole line, and returns the index after its LF. */
  private int endOfLine() throws IOException {
    int looked = 0;
    while (true) {
      for (int i = next + looked; i < end; i++) {
        if (buffer[i] == '\n') {
          return i + 1;
        }
      }
      looked = end - next;
      fill();
    }
  }

  private void fill() throws IOException {
    if (end == buffer.length) {
      byte[] to = next > buffer.length / 2 ? buffer : Arrays.copyOf(buffer, 2 * buffer.length);
      System.arraycopy(buffer, next, to, 0, end - next);
      buffer = to;
      end -= next;
      next = 0;
    }
    int count = in.read(buffer, end, buffer.length - end);
    if (count < 0) {
      throw new EOFException("closed by the server");
    }
    end += count;
  }

  private boolean startsWith(int from, byte[] start) {
    return from + start.length <= end
        && Arrays.equals(buffer, from, from + start.length, start, 0, start.length);
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
