package dev.staffetta.migrate.source;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A logged-in IMAP4rev1 session with the old server. Not thread-safe. */
final class ImapSourceSession implements Closeable {
  private static final Pattern LITERAL = Pattern.compile("~?\\{(\\d{1,12})}$");
  private static final Pattern BODY_ITEM = Pattern.compile("(?i)BODY\\[[A-Z]*] *$");
  private static final Pattern AFTER_BODY =
      Pattern.compile(" *\\) *| +[A-Z].*(\\) *|})", Pattern.CASE_INSENSITIVE);
  private static final Pattern COUNTER =
      Pattern.compile(
          "(?i)^\\* OK \\[(UIDVALIDITY|UIDNEXT|HIGHESTMODSEQ) (\\d+)]|^\\* (\\d+) EXISTS");

  /** The server answered a command with NO or BAD. The session can still be used. */
  static final class RefusedException extends IOException {
    private static final long serialVersionUID = 1L;

    private final String answer;

    RefusedException(String message, String answer) {
      super(message);
      this.answer = answer;
    }

    /** The text of the server's response. */
    String answer() {
      return answer;
    }
  }

  /**
   * The open folder's counters, as the server last reported them.
   *
   * @param uidValidity 0 if not reported; likewise {@code uidNext} and {@code highestModseq}
   */
  record Counters(long uidValidity, long uidNext, long highestModseq, OptionalLong exists) {}

  /** Consumes the literal of a {@code BODY[]} item, and must read all of it. */
  interface BodyHandler {
    /**
     * Consumes one message.
     *
     * @param before the response up to the literal
     * @param size in bytes
     */
    void accept(ImapValue before, long size, MailSource.Content content) throws IOException;
  }

  private final RemoteServer server;
  private final RemoteConnection connection;
  private final Set<String> capabilities = new HashSet<>();
  private final Map<String, Long> counters = new HashMap<>();
  private String greeting = "";
  private boolean isUidOnly;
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
    } catch (IOException | RuntimeException e) {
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
    try {
      if (login.isPlainText() && !has("LOGINDISABLED")) {
        call(
            "LOGIN " + ImapValue.quote(login.user()) + " " + ImapValue.quote(login.password()),
            "the login of " + login,
            response -> {});
      } else {
        authenticate(login.sasl(server, has("AUTH=OAUTHBEARER")), "the login of " + login);
      }
    } catch (RefusedException e) {
      boolean mayNeedToken = !login.usesToken() && has("AUTH=XOAUTH2");
      throw mayNeedToken
          ? new RefusedException(
              e.getMessage() + " (it may require an app password or an --oauth option)", e.answer())
          : e;
    }
    readCapabilities();
    // Yahoo shows only the newest messages of a folder until this is enabled (RFC 9586 3).
    if (has("UIDONLY") && messageLimit().isPresent()) {
      enableUidOnly();
    }
  }

  private void authenticate(RemoteLogin.Sasl sasl, String description) throws IOException {
    boolean isSent = has("SASL-IR") && !sasl.mechanism().equals("PLAIN");
    String tag = send("AUTHENTICATE " + sasl.mechanism() + (isSent ? " " + sasl.response() : ""));
    Deque<String> answers = new ArrayDeque<>(isSent ? List.of() : List.of(sasl.response()));
    answers.add(sasl.errorAcknowledgement());
    String reply = connection.readLine();
    for (; !reply.startsWith(tag + " "); reply = connection.readLine()) {
      if (reply.regionMatches(true, 0, "* BYE", 0, 5)
          || (reply.startsWith("+") && answers.isEmpty())) {
        break;
      } else if (reply.startsWith("+")) {
        connection.send(answers.remove());
      }
    }
    requireOk(tag, description, reply);
  }

  private void enableUidOnly() throws IOException {
    try {
      call(
          "ENABLE UIDONLY",
          "ENABLE",
          response -> {
            ImapValue value = ImapValue.parse(response);
            isUidOnly |= value.get(1).is("ENABLED") && value.contains("UIDONLY");
          });
    } catch (RefusedException e) {
      // Folders that reach the limit are reported as incomplete.
    }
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

  /** Whether a Staffetta server names this cluster in its response to ID (RFC 2971 3.2). */
  boolean isOfCluster(String id) throws IOException {
    List<ImapValue> responses = new ArrayList<>();
    if (has("ID") && greeting.contains("Staffetta")) {
      call("ID NIL", "ID", response -> responses.add(ImapValue.parse(response)));
    }
    return responses.stream()
        .filter(value -> value.get(1).is("ID"))
        .flatMap(value -> value.get(2).items().stream())
        .anyMatch(field -> field.text().equals(id));
  }

  boolean isUidOnly() {
    return isUidOnly;
  }

  /** The maximum number of messages that the server handles in one command (RFC 9738 3). */
  OptionalLong messageLimit() {
    return capabilities.stream()
        .filter(name -> name.startsWith("MESSAGELIMIT="))
        .mapToLong(name -> SourceText.number(name.substring(name.indexOf('=') + 1)))
        .filter(limit -> limit > 0)
        .min();
  }

  Counters examine(String rawName) throws IOException {
    counters.clear();
    stream("EXAMINE " + argument(rawName), "to open it", response -> {});
    return counters();
  }

  Counters counters() {
    return new Counters(
        counters.getOrDefault("UIDVALIDITY", 0L),
        counters.getOrDefault("UIDNEXT", 0L),
        counters.getOrDefault("HIGHESTMODSEQ", 0L),
        counters.containsKey("EXISTS")
            ? OptionalLong.of(counters.get("EXISTS"))
            : OptionalLong.empty());
  }

  /** The number of messages according to STATUS; empty if the server does not report it. */
  OptionalLong count(String rawName) throws IOException {
    List<String> counts = new ArrayList<>();
    try {
      stream(
          "STATUS " + argument(rawName) + " (MESSAGES)",
          "STATUS",
          response -> {
            server.limits().holdForFolder(256L + response.length());
            ImapValue value = ImapValue.parse(response);
            if (value.get(1).is("STATUS") && value.get(3).contains("MESSAGES")) {
              counts.add(value.get(3).get("MESSAGES").text());
            }
          });
    } catch (RefusedException e) {
      // If the folder is unusable, that is reported when it is opened.
      if (Backoff.isThrottled(e.answer()) || Backoff.hasSessionEnded(e.answer())) {
        throw e;
      }
    }
    return counts.stream().mapToLong(SourceText::number).max();
  }

  /** Quotes a folder name for use in a command. */
  static String argument(String rawName) throws RefusedException {
    if (rawName.contains("\r") || rawName.contains("\n")) {
      throw new RefusedException("its name has a line break", "");
    }
    return ImapValue.quote(rawName);
  }

  /** Runs a command, passes on its untagged responses, and returns the text of its OK. */
  String call(String command, String description, Consumer<String> untagged) throws IOException {
    Consumer<String> counted = server.limits()::holdResponse;
    return stream(command, description, counted.andThen(untagged));
  }

  /** As {@link #call}, for a caller that itself counts what it keeps against the limits. */
  String stream(String command, String description, Consumer<String> untagged) throws IOException {
    String tag = send(command);
    while (true) {
      String response =
          read((before, size, content) -> content.writeTo(OutputStream.nullOutputStream()));
      if (response.startsWith(tag + " ")) {
        requireOk(tag, description, response);
        return textOf(response);
      }
      untagged.accept(response);
    }
  }

  /** Sends a command without waiting, and returns its tag. */
  String send(String command) throws IOException {
    String tag = "a" + ++lastTag;
    connection.send(tag + " " + command);
    return tag;
  }

  private void requireOk(String tag, String description, String response) throws RefusedException {
    if (!response.regionMatches(true, 0, tag + " OK", 0, tag.length() + 3)) {
      // Its text may be kept as the reason why something is missing.
      server.limits().hold(256 + 4L * response.length());
      throw new RefusedException(
          server + " refused " + description + ": " + textOf(response), textOf(response));
    }
  }

  /**
   * Reads a response. A message in it is streamed to the handler, and stands as {@code *} in the
   * text.
   */
  String read(BodyHandler bodies) throws IOException {
    StringBuilder response = new StringBuilder();
    String line = connection.readLine();
    if (line.regionMatches(true, 0, "* BYE", 0, 5)) {
      throw new EOFException(server + " closed the connection: " + textOf(line));
    }
    noteCounter(line);
    while (true) {
      Matcher literal =
          LITERAL.matcher(line).region(Math.max(0, line.length() - 16), line.length());
      if (!line.endsWith("}") || !literal.find()) {
        return response.append(line).toString();
      }
      long size = Long.parseLong(literal.group(1));
      response.append(line, 0, literal.start());
      boolean isBody = BODY_ITEM.matcher(response).find();
      if (response.length() + (isBody ? 0 : size) > server.limits().maxResponseBytes()) {
        throw new IOException(server + " sent a response that is too long");
      }
      if (isBody) {
        StringBuilder rest = new StringBuilder();
        bodies.accept(
            ImapValue.parse(response.toString()), size, out -> rest.append(copyBody(size, out)));
        response.append('*');
        line = rest.toString();
      } else {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        connection.copy(size, text);
        response.append(ImapValue.quote(text.toString(ISO_8859_1)));
        line = connection.readLine();
      }
    }
  }

  /**
   * Copies a literal and returns the rest of the line. Fails if that rest looks like more of the
   * message, since the copy would be truncated.
   */
  private String copyBody(long size, OutputStream out) throws IOException {
    connection.copy(size, out);
    String rest = connection.readLine();
    if (!AFTER_BODY.matcher(rest).matches()) {
      throw new IOException(server + " sent another number of bytes than it announced");
    }
    return rest;
  }

  private void noteCounter(String line) throws IOException {
    Matcher counter = COUNTER.matcher(line);
    if (!counter.lookingAt()) {
      return;
    }
    boolean isCount = counter.group(3) != null;
    String name = isCount ? "EXISTS" : counter.group(1).toUpperCase(Locale.ROOT);
    long value = SourceText.number(counter.group(isCount ? 3 : 2));
    if (name.equals("UIDVALIDITY") && counters.getOrDefault(name, value) != value) {
      throw new IOException("its UIDVALIDITY on " + server + " changed during the import");
    }
    counters.put(name, value);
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
