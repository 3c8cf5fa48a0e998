package dev.staffetta.memory;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.base.Splitter;
import com.google.common.base.Throwables;
import com.google.common.collect.Streams;
import dev.staffetta.dav.DavClient;
import dev.staffetta.jmap.account.JmapCapabilities;
import dev.staffetta.web.BrowserSession;
import dev.staffetta.web.WebClient;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.net.ssl.SSLParameters;
import org.apache.pekko.util.ByteString;

/** An account that sends {@link WebLoad}s, and keeps only the start and end of each response. */
final class WebUser {
  /** What is not JMAP goes by HTTP/1.1 in place of a WebSocket. */
  enum Transport {
    HTTP_1,
    HTTP_2,
    WEBSOCKET
  }

  /** A request whose body is built once, for all that are sent at once. */
  record Request(String method, String path, String text, ByteString bytes) {}

  private static final int KEPT_CHARACTERS = 400;
  private static final Pattern CALL = Pattern.compile("(?:(\\d+) )?(\\w+/\\w+) ");
  private static final String USING =
      JmapCapabilities.ALL.stream().map(each -> '"' + each.uri() + '"').toList().toString();

  private final WebClient web;
  private final HttpClient client;
  private final BrowserSession browser;
  private final Transport transport;
  private final Map<String, String> variables = new HashMap<>();

  WebUser(SmallHeapNode node, Transport transport) throws Exception {
    String address = node.newAccount();
    this.web = node.web(address);
    this.transport = transport;
    // Without the optimizing compiler, this cipher is four times as fast as AES.
    this.client =
        HttpClient.newBuilder()
            .sslContext(web.http().sslContext())
            .sslParameters(new SSLParameters(new String[] {"TLS_CHACHA20_POLY1305_SHA256"}))
            .build();
    String cookie =
        new BrowserSession(web, "none=none")
            .send(
                "POST",
                "/login",
                "{'address':'%s','password':'%s'}".formatted(address, SmallHeapNode.PASSWORD))
            .headers()
            .firstValue("Set-Cookie")
            .orElseThrow();
    this.browser = new BrowserSession(web, cookie.substring(0, cookie.indexOf(';')));
    variables.put("USER", address);
    variables.put("BOOK", "/dav/addressbooks/" + address + "/contacts");
    variables.put("CAL", "/dav/calendars/" + address + "/calendar");
    variables.put(
        "ACCOUNT",
        WebClient.json(web.send(web.request("/jmap/session")))
            .path("accounts")
            .fieldNames()
            .next());
    variables.put(
        "INBOX", call("Mailbox/query", "'filter':{'role':'inbox'}").at("/ids/0").asText());
  }

  WebClient web() {
    return web;
  }

  /** Stores the messages, cards and events that the loads read. */
  void fill(List<WebLoad> fills, int smallMessages) throws Exception {
    variables.put("MAIL", importMessages(1, 0, 13_000).at("/c0/id").asText());
    JsonNode large = importMessages(1, 0, 135_000).path("c0");
    variables.put("LARGE_MAIL", large.path("id").asText());
    variables.put("LARGE_BLOB", large.path("blobId").asText());
    List<String> ids =
        Streams.stream(importMessages(smallMessages, 20, 1))
            .map(mail -> mail.path("id").toString())
            .toList();
    variables.put("MAILS", String.join(",", ids));
    variables.put(
        "FLAG_MAILS",
        ids.stream().map(id -> id + ":{'keywords/k':true}").collect(Collectors.joining(",")));
    for (WebLoad fill : fills) {
      assertThat(send(prepare(fill), 0)).as(fill.request()).matches(fill::isSuccess);
    }
    String card = call("ContactCard/query", "'filter':{'uid':'large0'}").at("/ids/0").asText();
    variables.put(
        "PHOTO", call("ContactCard/get", "'ids':['" + card + "']").findValue("blobId").asText());
    Matcher feed =
        Pattern.compile("/published/[^\"]+")
            .matcher(browser.send("POST", "/calendar/publish", "{'calendar':'calendar'}").body());
    assertThat(feed.find()).isTrue();
    variables.put("FEED", feed.group());
  }

  Request prepare(WebLoad load) {
    String text = load.expand(variables);
    Matcher call = CALL.matcher(text);
    if (call.lookingAt()) {
      String one = "[\"" + call.group(2) + "\"," + text.substring(call.end()) + ",\"0\"]";
      int count = call.group(1) == null ? 1 : Integer.parseInt(call.group(1));
      String json =
          "{\"@type\":\"Request\",\"using\":"
              + USING
              + ",\"methodCalls\":"
              + Collections.nCopies(count, one)
              + "}";
      return new Request("POST", "/jmap/api", json, ByteString.fromString(json));
    }
    List<String> parts =
        Splitter.on(' ').limit(3).splitToList(text + (text.matches("\\S+ \\S+") ? " " : ""));
    String body = DavClient.withPrefixes(parts.get(2));
    return new Request(parts.get(0), parts.get(1), body, ByteString.fromString(body));
  }

  /** The status, the size, and the start and end of the response. */
  String send(Request request, int number) throws Exception {
    if (transport == Transport.WEBSOCKET && request.path().equals("/jmap/api")) {
      return sendOnSocket(request.text());
    }
    try {
      HttpResponse<InputStream> response = start(request, number);
      try (InputStream body = response.body()) {
        Excerpt excerpt = new Excerpt();
        for (byte[] part = body.readNBytes(1 << 16);
            part.length > 0;
            part = body.readNBytes(1 << 16)) {
          excerpt.add(new String(part, ISO_8859_1));
        }
        assertThat(
                response.statusCode() != 503
                    || response.headers().firstValue("Retry-After").isPresent())
            .isTrue();
        return excerpt.outcome(response.statusCode());
      }
    } catch (IOException e) {
      return "cut off: " + Throwables.getCausalChain(e);
    }
  }

  /** Sends a request, and reads only the header of its response. */
  HttpResponse<InputStream> start(Request request, int number)
      throws IOException, InterruptedException {
    String path = request.path().replace("$N", Integer.toString(number));
    boolean isBrowser = path.startsWith("/calendar/") || path.startsWith("/login");
    HttpRequest.Builder http =
        isBrowser ? web.anonymous(path).header("Cookie", browser.cookie()) : web.request(path);
    http.version(
            transport == Transport.HTTP_2 ? HttpClient.Version.HTTP_2 : HttpClient.Version.HTTP_1_1)
        .timeout(SmallHeapNode.TIMEOUT)
        .header("Content-Type", path.endsWith("/outbox/") ? "text/calendar" : "application/json");
    if (List.of("COPY", "MOVE").contains(request.method())) {
      http.header("Destination", request.text())
          .method(request.method(), HttpRequest.BodyPublishers.noBody());
    } else {
      http.method(request.method(), bodyOf(request.bytes().toArrayUnsafe(), number));
    }
    if (request.method().equals("PROPFIND") || request.text().contains("-query")) {
      http.header("Depth", "1");
    }
    return client.send(http.build(), HttpResponse.BodyHandlers.ofInputStream());
  }

  /** Every fourth body has no declared length. */
  private static HttpRequest.BodyPublisher bodyOf(byte[] bytes, int number) {
    HttpRequest.BodyPublisher stream =
        HttpRequest.BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(bytes));
    if (bytes.length == 0) {
      return HttpRequest.BodyPublishers.noBody();
    }
    return number % 4 == 3
        ? stream
        : HttpRequest.BodyPublishers.fromPublisher(stream, bytes.length);
  }

  private String sendOnSocket(String text) throws Exception {
    HttpRequest login = web.request("/jmap/ws").build();
    FirstMessage answer = new FirstMessage();
    WebSocket socket =
        client
            .newWebSocketBuilder()
            .subprotocols("jmap")
            .header("Authorization", login.headers().firstValue("Authorization").orElseThrow())
            .buildAsync(URI.create(login.uri().toString().replace("https:", "wss:")), answer)
            .get();
    try {
      var unused = socket.sendText(text, true);
      return answer.outcome.get(SmallHeapNode.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    } finally {
      socket.abort();
    }
  }

  private JsonNode importMessages(int count, int fields, int lines) throws Exception {
    String message =
        "Content-Type: text/plain; charset=utf-8\r\n"
            + "X-Field: a\r\n".repeat(fields)
            + "\r\n€"
            + "Some words about what has happened this week, and what comes next week.\r\n"
                .repeat(lines);
    String blob =
        WebClient.json(
                web.send(
                    web.request("/jmap/upload/" + variables.get("ACCOUNT"))
                        .POST(HttpRequest.BodyPublishers.ofString(message))))
            .path("blobId")
            .asText();
    String emails =
        "'emails':{<<%d,'c#':{'blobId':'%s','mailboxIds':{'$INBOX':true}}>>}"
            .formatted(count, blob);
    JsonNode response = call("Email/import", emails);
    assertThat(response.path("created")).as(response::toString).hasSize(count);
    return response.path("created");
  }

  private JsonNode call(String method, String arguments) throws Exception {
    Request request =
        prepare(new WebLoad("", 1, "", method + " {'accountId':'$ACCOUNT'," + arguments + "}"));
    return WebClient.json(web.jmap(request.text())).at("/methodResponses/0/1");
  }

  /** The start and the end of a response. One with a temporary error of any call counts as 503. */
  private static final class Excerpt {
    private String start = "";
    private String end = "";
    private long size;
    private boolean isUnavailable;

    void add(String part) {
      isUnavailable |= (end + part).contains("serverUnavailable");
      int taken = Math.min(part.length(), KEPT_CHARACTERS - start.length());
      start += part.substring(0, taken);
      end += part.substring(Math.max(taken, part.length() - KEPT_CHARACTERS));
      end = end.substring(Math.max(0, end.length() - KEPT_CHARACTERS));
      size += part.length();
    }

    String outcome(int status) {
      return (isUnavailable ? 503 : status) + " " + size / 1_000_000 + "MB " + start + end;
    }
  }

  /** Its methods are called one at a time. */
  private static final class FirstMessage implements WebSocket.Listener {
    private final CompletableFuture<String> outcome = new CompletableFuture<>();
    private final Excerpt excerpt = new Excerpt();

    @Override
    public CompletionStage<?> onText(WebSocket socket, CharSequence text, boolean isLast) {
      excerpt.add(text.toString());
      if (isLast) {
        Matcher status = Pattern.compile("\"status\":(\\d+).*RequestError").matcher(excerpt.start);
        outcome.complete(excerpt.outcome(status.find() ? Integer.parseInt(status.group(1)) : 200));
      }
      socket.request(1);
      return null;
    }

    @Override
    public CompletionStage<?> onClose(WebSocket socket, int status, String reason) {
      outcome.complete("cut off: " + status);
      return null;
    }

    @Override
    public void onError(WebSocket socket, Throwable error) {
      outcome.complete("cut off: " + error);
    }
  }
}
