package dev.staffetta.migrate.source;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.common.base.Splitter;
import com.google.common.collect.Lists;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Asks a POP3 server for its unique-ids and headers (RFC 1939 7). Changes nothing there. */
final class Pop3Uidls {
  private static final int PIPELINE_DEPTH = 50;

  private final RemoteServer server;
  private final RemoteConnection connection;

  private Pop3Uidls(RemoteServer server, RemoteConnection connection) {
    this.server = server;
    this.connection = connection;
  }

  /** The unique-ids by {@link HeaderCapture#hash}, in the server's order. */
  static Map<Long, Deque<String>> byHeader(
      RemoteServer server, RemoteLogin login, Consumer<String> notices) throws IOException {
    try (RemoteConnection connection = RemoteConnection.open(server)) {
      Pop3Uidls session = new Pop3Uidls(server, connection);
      session.logIn(login);
      return session.read(notices);
    }
  }

  private void logIn(RemoteLogin login) throws IOException {
    if (!connection.readGreeting().startsWith("+OK")) {
      throw new IOException(server + " is not a POP3 server");
    }
    if (server.tls() == RemoteServer.Tls.STARTTLS) {
      call("STLS", "STLS");
      connection.startTls();
    }
    String description = "the POP3 login of " + login;
    if (login.isPlainText()) {
      call("USER " + login.user(), description);
      call("PASS " + login.password(), description);
    } else {
      boolean offersOauthBearer =
          login.usesToken()
              && capabilities().stream()
                  .anyMatch(line -> line.matches("(?i)SASL.* OAUTHBEARER\\b.*"));
      authenticate(login.sasl(server, offersOauthBearer), description);
    }
  }

  /**
   * Authenticates without an initial response, since a token exceeds the maximum command length
   * (RFC 5034 4).
   */
  private void authenticate(RemoteLogin.Sasl sasl, String description) throws IOException {
    call("AUTH " + sasl.mechanism(), description);
    connection.send(sasl.response());
    String reply = connection.readLine();
    if (reply.startsWith("+") && !reply.startsWith("+OK")) {
      connection.send(sasl.errorAcknowledgement());
      reply = connection.readLine();
    }
    if (!reply.startsWith("+OK")) {
      throw new IOException(server + " refused " + description + ": " + reply);
    }
  }

  private List<String> capabilities() throws IOException {
    List<String> capabilities = new ArrayList<>();
    connection.send("CAPA");
    if (connection.readLine().startsWith("+")) {
      readLines(capabilities::add);
    }
    return capabilities;
  }

  private Map<Long, Deque<String>> read(Consumer<String> notices) throws IOException {
    List<String> capabilities = capabilities();
    call("UIDL", "UIDL");
    List<List<String>> listing = new ArrayList<>();
    readLines(line -> listing.add(Splitter.on(' ').limit(2).trimResults().splitToList(line)));
    listing.removeIf(entry -> entry.size() != 2);
    Map<Long, Deque<String>> uidls = new HashMap<>();
    for (List<List<String>> batch :
        Lists.partition(listing, capabilities.contains("PIPELINING") ? PIPELINE_DEPTH : 1)) {
      connection.send(
          batch.stream()
              .map(entry -> "TOP " + SourceText.number(entry.get(0)) + " 0")
              .collect(Collectors.joining("\r\n")));
      for (List<String> entry : batch) {
        if (connection.readLine().startsWith("+")) {
          HeaderCapture header = new HeaderCapture();
          readLines(line -> header.write((line + "\n").getBytes(ISO_8859_1), 0, line.length() + 1));
          uidls.computeIfAbsent(header.hash(), hash -> new ArrayDeque<>(1)).add(entry.get(1));
        }
      }
    }
    call("QUIT", "QUIT");
    int refused = listing.size() - uidls.values().stream().mapToInt(Deque::size).sum();
    if (refused > 0) {
      notices.accept(
          server + " refused TOP for " + refused + " of its messages, so their UIDLs are not kept");
    }
    return uidls;
  }

  private void call(String command, String description) throws IOException {
    connection.send(command);
    String reply = connection.readLine();
    if (!reply.startsWith("+")) {
      throw new IOException(server + " refused " + description + ": " + reply);
    }
  }

  private void readLines(Consumer<String> action) throws IOException {
    for (String line = connection.readLine(); !line.equals("."); line = connection.readLine()) {
      action.accept(line.startsWith(".") ? line.substring(1) : line);
    }
  }
}
