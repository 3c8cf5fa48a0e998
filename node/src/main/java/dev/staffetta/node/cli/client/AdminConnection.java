package dev.staffetta.node.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.base.Throwables;
import com.google.common.collect.MapMaker;
import dev.staffetta.admin.endpoint.AdminJson;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocketFactory;

/**
 * A blocking HTTP connection to a node's admin API. A failure is reported as a one-line message.
 */
final class AdminConnection {
  /** The answer of a node whose release lacks an operation. */
  private static final String UNKNOWN_PATH = "no such path in the admin API";

  private static final Set<HttpClient> OPEN_CLIENTS =
      Collections.newSetFromMap(new MapMaker().weakKeys().makeMap());

  private final HttpClient http;
  private final URI baseUrl;
  private final String token;

  /** One instance, since connections are reused only with the same factory. */
  private final Optional<SSLSocketFactory> tlsSockets;

  AdminConnection(URI baseUrl, String token, Optional<SSLContext> trust) {
    HttpClient.Builder client =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(Duration.ofSeconds(5));
    trust.ifPresent(client::sslContext);
    if (trust.isEmpty() && "http".equals(baseUrl.getScheme())) {
      // Java would otherwise set up TLS and read all CAs, which takes longer than most commands.
      client.sslContext(new SSLContext(null, null, "none") {}).sslParameters(new SSLParameters());
    }
    this.http = client.build();
    OPEN_CLIENTS.add(http);
    this.tlsSockets = trust.map(SSLContext::getSocketFactory);
    this.baseUrl = baseUrl;
    this.token = token;
  }

  static void closeAll() {
    OPEN_CLIENTS.forEach(HttpClient::shutdownNow);
  }

  URI url() {
    return baseUrl;
  }

  /** Whether a GET of a path that needs no token returns 200. */
  boolean isOk(String path) {
    HttpRequest request =
        HttpRequest.newBuilder(baseUrl.resolve(path)).timeout(Duration.ofSeconds(5)).build();
    try {
      return http.send(request, BodyHandlers.discarding()).statusCode() == 200;
    } catch (IOException e) {
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** Sends a request, and returns its response unless that is a refusal. */
  HttpResponse<String> exchange(String method, String path, BodyPublisher body, Duration timeout) {
    HttpResponse<String> response =
        send(request(path).timeout(timeout).method(method, body), BodyHandlers.ofString());
    if (response.statusCode() / 100 != 2) {
      throw refused(response.body(), response.statusCode());
    }
    return response;
  }

  private HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(baseUrl.resolve(path)).header("Authorization", authorization());
  }

  /** An authenticated request by the JDK's older client. */
  HttpURLConnection open(String path) throws IOException {
    HttpURLConnection request =
        (HttpURLConnection) baseUrl.resolve(path).toURL().openConnection(Proxy.NO_PROXY);
    if (request instanceof HttpsURLConnection https) {
      tlsSockets.ifPresent(https::setSSLSocketFactory);
    }
    request.setRequestProperty("Authorization", authorization());
    return request;
  }

  private String authorization() {
    return "Bearer " + token;
  }

  /**
   * Sends a request whose body or response may have any length. The caller must close the returned
   * stream.
   */
  InputStream stream(String method, String path, BodyPublisher body, Duration timeout) {
    HttpResponse<InputStream> response =
        send(request(path).timeout(timeout).method(method, body), BodyHandlers.ofInputStream());
    if (response.statusCode() / 100 == 2) {
      return response.body();
    }
    try (InputStream refusal = response.body()) {
      throw refused(
          new String(refusal.readAllBytes(), StandardCharsets.UTF_8), response.statusCode());
    } catch (IOException e) {
      throw new CommandFailedException(
          "no response from " + baseUrl + ": " + e.getMessage(), e, true);
    }
  }

  private <T> HttpResponse<T> send(HttpRequest.Builder request, HttpResponse.BodyHandler<T> body) {
    try {
      return http.send(request.build(), body);
    } catch (ConnectException e) {
      throw new CommandFailedException(
          "cannot connect to " + baseUrl + "; is the node running?", e, true);
    } catch (IOException e) {
      throw failure(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CommandFailedException("interrupted while waiting for " + baseUrl, e);
    }
  }

  private CommandFailedException failure(IOException cause) {
    if (Throwables.getCausalChain(cause).stream()
        .anyMatch(CertificateException.class::isInstance)) {
      return new CommandFailedException(
          "cannot verify the certificate of %s (%s); give its CA with --admin-ca, and use a host name that it lists"
              .formatted(baseUrl, Throwables.getRootCause(cause).getMessage()),
          cause);
    }
    String reason = String.valueOf(cause.getMessage());
    String advice =
        reason.contains("plaintext connection")
                || reason.contains("parser received no bytes")
                || reason.contains("STATUS_LINE")
            ? "; admin.port needs http://, and admin.tls.port https://"
            : "";
    return new CommandFailedException(
        "no response from " + baseUrl + ": " + reason + advice, cause, true);
  }

  CommandFailedException refused(String body, int status) {
    try {
      String message = AdminJson.readResponse(body, JsonNode.class).path("message").asText();
      if (message.equals(UNKNOWN_PATH)) {
        return new CommandFailedException(
            "this node is not upgraded yet; run the command on one that is, or name it with --url");
      }
      if (!message.isEmpty()) {
        return new CommandFailedException(
            status == 401 ? message + "; see --data, --token and STAFFETTA_TOKEN" : message,
            status == HttpURLConnection.HTTP_UNAVAILABLE);
      }
    } catch (IllegalArgumentException e) {
      // The body is not the admin API's JSON; report the HTTP status instead.
    }
    return new CommandFailedException(
        baseUrl + " responded with HTTP status " + status,
        status == HttpURLConnection.HTTP_UNAVAILABLE);
  }
}
