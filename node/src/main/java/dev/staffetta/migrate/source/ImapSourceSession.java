package dev.staffetta.migrate.source;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A logged-in IMAP4rev1 session with the old server. Not thread-safe. */
final class ImapSourceSession implements Closeable {
  private static final Pattern LITERAL = Pattern.compile("~?\\{(\\d{1,12})}$");
  private static final Pattern BODY_ITEM = Pattern.compile("(?i)BODY\\[[A-Z]*] *$");
  private static final int MAX_RESPONSE_BYTES = 2 * 1024 * 1024;

  /** The server answered a command with NO or BAD. The session can still be used. */
  static final class RefusedException extends IOException {
    private static final long serialVersionUID = 1L;

    RefusedException(String message) {
      super(message);
    }
  }

  /** Takes the literal of a {@code BODY[]} item, and must read all of it. */
  interface BodyHandler {
    /**
     * Takes one message.
     *
     * @param before the response up to the literal
     */
    void accept(ImapValue before, MailSource.Content content) throws IOException;
  }

  private final RemoteServer server;
  private final RemoteConnection connection;
  private final Set<String> capabilities = new HashSet<>();
  private String greeting = "";
  private long lastTag;

  private ImapSourceSession(RemoteServer server, RemoteConnection connection) {
    this.server = server;
    this.connection = connection;
  }

  static ImapSourceSession open(RemoteServer server, RemoteLogin login) throws IOException {
    ImapSourceSession session = new ImapSourceSession(server, RemoteConnection.open(server));
    try {
      session.logIn(login);
      return session;
    } catch (IOException e) {
      session.connection.close();
      throw e;
    }
  }

  private void logIn(RemoteLogin login) throws IOException {
    greeting = connection.readGreeting();
    if (!greeting.toUpperCase(Locale.ROOT).startsWith("* OK")) {
      throw new IOException(server + " did not greet as an IMAP server: " + greeting);
    }
    if (server.tls() == RemoteServer.Tls.STARTTLS) {
      call("STARTTLS", "STARTTLS", response -> {});
      connection.startTls();
    }
    readCapabilities();
    String what = "the login of " + login;
    if (login.isPlainText() && !has("LOGINDISABLED")) {
      call(
          "LOGIN " + ImapValue.quote(login.user()) + " " + ImapValue.quote(login.password()),
          what,
          response -> {});
    } else {
      String tag = send("AUTHENTICATE PLAIN");
      String reply = connection.readLine();
      while (reply.startsWith("*")) {
        reply = connection.readLine();
      }
      if (!reply.startsWith("+")) {
        throw new RefusedException(server + " refused " + what + ": " + textOf(reply));
      }
      connection.send(login.plain());
      await(tag, what, response -> {});
    }
    readCapabilities();
  }

  private void readCapabilities() throws IOException {
    capabilities.clear();
    call(
        "CAPABILITY",
        "CAPABILITY",
        response ->
            ImapValue.parse(response)
                .items()
                .forEach(item -> capabilities.add(item.text().toUpperCase(Locale.ROOT))));
  }

  boolean has(String capability) {
    return capabilities.contains(capability);
  }

  String greeting() {
    return greeting;
  }

  /** Runs a command, and passes on its untagged responses. */
  void call(String command, String what, Consumer<String> untagged) throws IOException {
    await(send(command), what, untagged);
  }

  /** Sends a command without waiting, and returns its tag. */
  String send(String command) throws IOException {
    String tag = "a" + ++lastTag;
    connection.send(tag + " " + command);
    return tag;
  }

  private void await(String tag, String what, Consumer<String> untagged) throws IOException {
    while (true) {
      String response = read((before, content) -> content.writeTo(OutputStream.nullOutputStream()));
      if (!response.startsWith(tag + " ")) {
        untagged.accept(response);
      } else if (response.regionMatches(true, tag.length() + 1, "OK", 0, 2)) {
        return;
      } else {
        throw new RefusedException(server + " refused " + what + ": " + textOf(response));
      }
    }
  }

  /**
   * Reads a response. A message in it is streamed to the handler, and stands as NIL in the text.
   */
  String read(BodyHandler bodies) throws IOException {
    StringBuilder response = new StringBuilder();
    while (true) {
      String line = connection.readLine();
      Matcher literal =
          LITERAL.matcher(line).region(Math.max(0, line.length() - 16), line.length());
      if (response.isEmpty() && line.regionMatches(true, 0, "* BYE", 0, 5)) {
        throw new EOFException(server + " closed the connection: " + textOf(line));
      }
      if (!line.endsWith("}") || !literal.find()) {
        return response.append(line).toString();
      }
      long size = Long.parseLong(literal.group(1));
      response.append(line, 0, literal.start());
      boolean isBody = BODY_ITEM.matcher(response).find();
      if (response.length() + (isBody ? 0 : size) > MAX_RESPONSE_BYTES) {
        throw new IOException(server + " sent a response of more than 2 MiB");
      }
      if (isBody) {
        bodies.accept(ImapValue.parse(response.toString()), out -> connection.copy(size, out));
        response.append("NIL");
      } else {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        connection.copy(size, text);
        response.append(ImapValue.quote(text.toString(ISO_8859_1)));
      }
    }
  }

  /** A status response without its tag and status. */
  static String textOf(String response) {
    return SourceText.text(response.replaceFirst("^\\S+ \\S+ ?", ""));
  }

  @Override
  public void close() {
    try (connection) {
      send("LOGOUT");
    } catch (IOException e) {
      // The connection is gone already, and nothing was changed through it.
    }
  }
}
