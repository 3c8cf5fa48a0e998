package dev.staffetta.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;

/** Runs {@link LineExchange}s against a node, alone or on many connections at once. */
final class LineFlood {
  /** The default of {@code admission.max-sessions-per-account}. */
  static final int SESSIONS_PER_ACCOUNT = 1000;

  /** Pads the tags of IMAP commands, and is left out of the replies. */
  static final char PADDING = '~';

  /** In a flood, a client sends and reads at most this much, and then disconnects. */
  private static final int FLOOD_BYTES = 1 << 20;

  private static final int CONCURRENT_LOGINS = 16;
  private static final String CUT_SHORT = "(the client has disconnected)";

  private final SmallHeapNode node;

  LineFlood(SmallHeapNode node) {
    this.node = node;
  }

  /** Asserts that an exchange succeeds, with all of its input and its reply. */
  void assertSucceedsAlone(LineExchange exchange) throws Exception {
    awaitIdleNode();
    List<String> reply =
        node.runAtOnce(
            1,
            index -> {
              try (Client client = new Client(exchange)) {
                client.setUp();
                client.send(bytes(exchange.commands()), Integer.MAX_VALUE);
                return client.read(exchange.commands().size(), exchange.success(), Long.MAX_VALUE);
              }
            });
    assertThat(reply.get(0)).as(exchange.name()).matches(beginning(exchange.success()));
  }

  /**
   * Divides an account's sessions among exchanges. All clients send at once, and none reads until
   * the node has answered or queued each and has served another user. Every reply must be a
   * success, a temporary error or a limit, and some must be successes.
   */
  void assertSurvives(List<LineExchange> exchanges) throws Exception {
    awaitIdleNode();
    List<Client> clients = new ArrayList<>();
    try {
      for (int i = 0; i < SESSIONS_PER_ACCOUNT; i++) {
        clients.add(new Client(exchanges.get(i % exchanges.size())));
      }
      Semaphore logins = new Semaphore(CONCURRENT_LOGINS);
      node.runAtOnce(clients.size(), i -> clients.get(i).setUp(logins));
      Map<String, byte[]> inputs = new ConcurrentHashMap<>();
      exchanges.forEach(each -> inputs.put(each.name(), bytes(each.commands())));
      node.runAtOnce(
          clients.size(),
          i -> clients.get(i).send(inputs.get(clients.get(i).exchange.name()), FLOOD_BYTES));
      node.runAtOnce(1, index -> awaitAnsweredOrQueued(clients));
      node.assertServesAnotherUser();
      List<Boolean> served =
          node.runAtOnce(clients.size(), i -> clients.get(i).assertAnsweredAndClose());
      // A client that has sent only a part of its command gets no reply to judge by.
      if (!clients.stream().allMatch(client -> client.isInputCutShort)) {
        assertThat(served).as("whether each client was served").contains(true);
      }
    } finally {
      clients.forEach(Client::close);
    }
  }

  private boolean awaitAnsweredOrQueued(List<Client> clients) {
    Awaitility.await("a reply to each client")
        .atMost(SmallHeapNode.TIMEOUT)
        .pollDelay(Duration.ZERO)
        .until(() -> clients.stream().filter(Client::awaitsReply).count() <= waitingTasks());
    return true;
  }

  private void awaitIdleNode() {
    Awaitility.await("the end of the previous flood")
        .atMost(SmallHeapNode.TIMEOUT)
        .pollDelay(Duration.ZERO)
        .until(
            () ->
                waitingTasks() == 0
                    && node.server().metric("staffetta_memory_used_bytes{use=\"buffers\"}")
                        < FLOOD_BYTES);
  }

  private double waitingTasks() throws IOException {
    return node.server().metric("staffetta_memory_waiting_tasks");
  }

  private static byte[] bytes(List<String> commands) {
    return (String.join("\r\n", commands) + "\r\n").getBytes(StandardCharsets.ISO_8859_1);
  }

  private static String beginning(Pattern pattern) {
    return "(?:" + pattern + ").*";
  }

  /** One connection, which keeps only the beginning of each line. Used by one thread at a time. */
  private static final class Client implements AutoCloseable {
    private static final int KEPT_CHARACTERS = 200;

    private final LineExchange exchange;
    private final byte[] buffer = new byte[16 * 1024];
    private Socket socket = new Socket();
    private int position;
    private int end;
    private long bytesRead;
    private boolean isInputCutShort;

    Client(LineExchange exchange) {
      this.exchange = exchange;
    }

    boolean setUp(Semaphore logins) throws InterruptedException {
      logins.acquire();
      try {
        setUp();
        return true;
      } finally {
        logins.release();
      }
    }

    /** Tries again after a refusal: the node may not have ended the previous sessions yet. */
    void setUp() {
      Awaitility.await("the setup of " + exchange)
          .atMost(SmallHeapNode.TIMEOUT)
          .pollInSameThread()
          .pollDelay(Duration.ZERO)
          .until(
              this::trySetUp, reply -> !exchange.protocol().refusal().matcher(reply).lookingAt());
    }

    private String trySetUp() throws IOException {
      LineExchange.Protocol protocol = exchange.protocol();
      close();
      socket = new Socket();
      position = end;
      socket.setReceiveBufferSize(buffer.length * 4);
      socket.setSoLinger(true, 0);
      socket.setSoTimeout(Math.toIntExact(SmallHeapNode.TIMEOUT.toMillis()));
      socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), protocol.port()));
      String reply = read(1, protocol.ok(), Long.MAX_VALUE);
      for (String command : exchange.setup()) {
        if (protocol.ok().matcher(reply).lookingAt()) {
          socket.getOutputStream().write(bytes(List.of(command)));
          reply = read(1, protocol.ok(), Long.MAX_VALUE);
        }
      }
      assertThat(reply)
          .as("the setup of %s", exchange)
          .matches(beginning(protocol.ok()) + "|" + beginning(protocol.refusal()));
      return reply;
    }

    boolean send(byte[] input, int maxBytes) {
      isInputCutShort = input.length > maxBytes;
      try {
        socket.getOutputStream().write(input, 0, Math.min(input.length, maxBytes));
        return true;
      } catch (IOException closedByTheNode) {
        return false;
      }
    }

    boolean awaitsReply() {
      try {
        return !isInputCutShort && position == end && socket.getInputStream().available() == 0;
      } catch (IOException closed) {
        return false;
      }
    }

    /** Returns whether the commands have succeeded, as far as their replies were read. */
    boolean assertAnsweredAndClose() throws IOException {
      boolean isServed = !isInputCutShort;
      if (!isInputCutShort) {
        String reply = read(exchange.commands().size(), exchange.success(), FLOOD_BYTES);
        if (!reply.equals(CUT_SHORT)) {
          assertThat(reply)
              .as(exchange.name())
              .matches(
                  beginning(exchange.success()) + "|" + beginning(exchange.protocol().refusal()));
          isServed = exchange.success().matcher(reply).lookingAt();
        }
      }
      close();
      return isServed;
    }

    /** Returns the first final reply that is not a success, or else the last. */
    String read(int replies, Pattern success, long maxBytes) throws IOException {
      bytesRead = 0;
      int succeeded = 0;
      StringBuilder line = new StringBuilder();
      while (bytesRead < maxBytes) {
        if (position == end) {
          position = 0;
          end = socket.getInputStream().read(buffer);
          assertThat(end).as("%s: closed without a reply", exchange).isPositive();
          bytesRead += end;
        }
        byte next = buffer[position++];
        if (next == '\n') {
          if (exchange.protocol().finalReply().matcher(line).lookingAt()) {
            succeeded++;
            if (succeeded == replies || !success.matcher(line).lookingAt()) {
              return line.toString();
            }
          }
          line.setLength(0);
        } else if (line.length() < KEPT_CHARACTERS && next != PADDING && next != '\r') {
          line.append((char) next);
        }
      }
      return CUT_SHORT;
    }

    @Override
    public void close() {
      try {
        socket.close();
      } catch (IOException alreadyReset) {
        // Nothing is left to release.
      }
    }
  }
}
