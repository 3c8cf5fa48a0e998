package dev.staffetta.acme;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import dev.staffetta.smtp.sink.SinkCertificate;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateEncodingException;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;

/**
 * Hands each request on to {@link Pebble}, and sees what is asked there. It knows one thing more:
 * when certificates are to be renewed (RFC 9773). For one client at a time.
 */
final class RecordingAcmeProxy implements AutoCloseable {
  private static final Set<String> HANDED_ON =
      Set.of("content-type", "link", "location", "replay-nonce", "retry-after");
  private static final Pattern PAYLOAD = Pattern.compile("\"payload\"\\s*:\\s*\"([^\"]*)\"");

  private final SinkCertificate certificate = SinkCertificate.of("localhost");
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<Request> requests = new CopyOnWriteArrayList<>();
  private final SSLContext trust;
  private final HttpsServer server;
  private final int behind;

  /** Set by the test, before it asks. */
  private volatile Optional<Window> renewal = Optional.empty();

  private volatile BooleanSupplier isHeard = () -> true;
  private volatile String broken = "none";

  /** What came, and how it was answered. */
  record Request(String path, String payload, int status) {}

  /** In which to renew. */
  record Window(Instant start, Instant end) {}

  /**
   * How a request is answered.
   *
   * @param body a character an octet
   */
  private record Answer(int status, List<String> headers, String body) {}

  private RecordingAcmeProxy(Pebble pebble) throws Exception {
    this.behind = pebble.port();
    this.trust = PebbleTest.anybody();
    this.server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setHttpsConfigurator(new HttpsConfigurator(certificate.context()));
    server.setExecutor(threads);
    server.createContext("/", this::handle);
    server.start();
  }

  static RecordingAcmeProxy start(Pebble pebble) throws Exception {
    return new RecordingAcmeProxy(pebble);
  }

  URI directory() {
    return URI.create("https://" + here() + "/dir");
  }

  private String here() {
    return "localhost:" + server.getAddress().getPort();
  }

  /** Writes who vouches for it. */
  Path ca(Path directory) throws IOException, CertificateEncodingException {
    return Files.writeString(
        Files.createTempFile(directory, "ca", ".pem"),
        "-----BEGIN CERTIFICATE-----\n"
            + Base64.getMimeEncoder().encodeToString(certificate.authority().getEncoded())
            + "\n-----END CERTIFICATE-----\n");
  }

  /** When it would have certificates renewed. */
  void renewal(Instant start, Instant end) {
    renewal = Optional.of(new Window(start, end));
  }

  /** Is asked when something has been done, and the client does not know it yet: if it will. */
  void onStep(BooleanSupplier isAnswered) {
    isHeard = isAnswered;
  }

  /** Fails from now on where a path has this. */
  void breakDown(String path) {
    broken = path;
  }

  List<Request> requests() {
    return List.copyOf(requests);
  }

  /** How often something was done that authorities count. */
  long count(String path, int status) {
    return requests.stream()
        .filter(one -> one.path().startsWith(path) && one.status() == status)
        .count();
  }

  private void handle(HttpExchange exchange) throws IOException {
    try {
      String path = exchange.getRequestURI().getPath();
      byte[] body = exchange.getRequestBody().readAllBytes();
      Answer answer = answer(exchange.getRequestMethod(), path, body);
      requests.add(new Request(path, payload(body), answer.status()));
      if (!isHeard.getAsBoolean()) {
        return;
      }
      Headers headers = exchange.getResponseHeaders();
      for (String header : answer.headers()) {
        String[] parts = header.split(": ", 2);
        if (HANDED_ON.contains(parts[0].toLowerCase(Locale.ROOT))) {
          headers.add(parts[0], parts[1]);
        }
      }
      boolean hasBody = !answer.body().isEmpty();
      exchange.sendResponseHeaders(answer.status(), hasBody ? answer.body().length() : -1);
      if (hasBody) {
        try (OutputStream out = exchange.getResponseBody()) {
          out.write(answer.body().getBytes(StandardCharsets.ISO_8859_1));
        }
      }
    } finally {
      exchange.close();
    }
  }

  private static String payload(byte[] body) {
    Matcher found = PAYLOAD.matcher(new String(body, StandardCharsets.UTF_8));
    return found.find()
        ? new String(Base64.getUrlDecoder().decode(found.group(1)), StandardCharsets.UTF_8)
        : "";
  }

  private Answer answer(String method, String path, byte[] body) throws IOException {
    if (path.contains(broken)) {
      return new Answer(503, List.of(), "");
    }
    if (path.startsWith("/renewal/")) {
      Window window = renewal.orElseThrow();
      return new Answer(
          200,
          List.of("Content-Type: application/json", "Retry-After: 60"),
          "{\"suggestedWindow\": {\"start\": \"%s\", \"end\": \"%s\"}}"
              .formatted(window.start(), window.end()));
    }
    Answer answer = ask(method, path, body);
    if (!path.equals("/dir") || renewal.isEmpty()) {
      return answer;
    }
    return new Answer(
        answer.status(),
        answer.headers(),
        answer.body().replaceFirst("\\{", "{\"renewalInfo\": \"https://" + here() + "/renewal\","));
  }

  /** By the name under which the client knows it, since that is signed. */
  private Answer ask(String method, String path, byte[] body) throws IOException {
    try (Socket socket = trust.getSocketFactory().createSocket(Pebble.ADDRESS, behind)) {
      OutputStream out = socket.getOutputStream();
      String head =
          "%s %s HTTP/1.0\r\nHost: %s\r\nUser-Agent: test\r\n%sContent-Length: %d\r\n\r\n"
              .formatted(
                  method,
                  path,
                  here(),
                  body.length > 0 ? "Content-Type: application/jose+json\r\n" : "",
                  body.length);
      out.write(head.getBytes(StandardCharsets.US_ASCII));
      out.write(body);
      out.flush();
      String all = new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
      int end = all.indexOf("\r\n\r\n");
      List<String> lines = all.substring(0, end).lines().toList();
      int status = Integer.parseInt(lines.get(0).substring(9, 12)); // HTTP/1.0 200 OK
      return new Answer(status, lines.subList(1, lines.size()), all.substring(end + 4));
    }
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }
}
