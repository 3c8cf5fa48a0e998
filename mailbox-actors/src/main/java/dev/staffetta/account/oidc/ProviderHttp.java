package dev.staffetta.account.oidc;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.base.Throwables;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import dev.staffetta.model.OidcSettings;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManagerFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends requests to providers, with bounds on time, size and number. It follows no redirects, and
 * contacts internal addresses only at the issuer's own host and port, which the operator chose: the
 * other URLs come from the provider, which a tenant may control. Thread-safe.
 */
final class ProviderHttp {
  static final Duration TIMEOUT = Duration.ofSeconds(10);
  static final int MAX_RESPONSE_BYTES = 256 * 1024;

  private static final Logger log = LoggerFactory.getLogger(ProviderHttp.class);
  private static final int MAX_REQUESTS_PER_ISSUER = 128;
  private static final int MAX_CA_FILES = 64;

  /** A response that is not a server error. The body is an empty object if it is not JSON. */
  record Response(int status, JsonNode body) {
    boolean isOk() {
      return status == 200 && !body.isEmpty();
    }

    /** RFC 6749 5.2. */
    String error() {
      return body.path("error").asText();
    }

    JsonNode requireOk(URI url) {
      if (!isOk()) {
        throw unexpected(url);
      }
      return body;
    }

    ProviderException unexpected(URI url) {
      String detail =
          body.isEmpty() ? " without JSON" : " and the error " + OidcJson.quoted(error());
      return new ProviderException(url + " responded with status " + status + detail);
    }

    @Override
    public String toString() {
      return "Response[" + status + "]";
    }
  }

  private final Executor blocking;
  private final Predicate<InetAddress> isPublic;
  private final Counter answered;
  private final Counter failed;

  /** By CA file. They expire so that a changed file is read. */
  private final Cache<Optional<String>, HttpClient> clients =
      CacheBuilder.newBuilder()
          .maximumSize(MAX_CA_FILES)
          .expireAfterWrite(Duration.ofMinutes(10))
          .build();

  /** By issuer; each lives as long as a request holds it. */
  private final Cache<String, Semaphore> permits = CacheBuilder.newBuilder().weakValues().build();

  /** The domains whose problem was logged in the last minute. */
  private final Cache<String, Boolean> warned =
      CacheBuilder.newBuilder().maximumSize(1000).expireAfterWrite(Duration.ofMinutes(1)).build();

  ProviderHttp(Executor blocking, Predicate<InetAddress> isPublic, MeterRegistry meters) {
    this.blocking = blocking;
    this.isPublic = isPublic;
    this.answered = counter(meters, "answered");
    this.failed = counter(meters, "failed");
  }

  /** Sends a request and interprets its response. A {@link ProviderException} is logged. */
  <T> CompletionStage<T> send(
      OidcSettings provider, HttpRequest.Builder builder, Function<Response, T> read) {
    HttpRequest request = builder.header("Accept", "application/json").timeout(TIMEOUT).build();
    return exchange(provider, request)
        .thenApply(read)
        .whenComplete(
            (value, failure) -> {
              boolean isAnswered = failure == null || InvalidTokenException.in(failure).isPresent();
              (isAnswered ? answered : failed).increment();
              if (!isAnswered && warned.asMap().putIfAbsent(provider.domain(), true) == null) {
                log.warn(
                    "OpenID provider of {} is unavailable: {}",
                    provider.domain(),
                    ProviderException.describe(failure));
              }
            });
  }

  private CompletionStage<Response> exchange(OidcSettings provider, HttpRequest request) {
    Semaphore running =
        permits
            .asMap()
            .computeIfAbsent(provider.issuer(), issuer -> new Semaphore(MAX_REQUESTS_PER_ISSUER));
    if (!running.tryAcquire()) {
      return CompletableFuture.failedStage(
          new ProviderException("too many requests are waiting for it"));
    }
    return CompletableFuture.supplyAsync(() -> clientFor(provider, request.uri()), blocking)
        .orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .thenCompose(client -> withDeadline(client, request))
        .handleAsync(
            (response, failure) -> {
              running.release();
              if (failure != null) {
                throw new ProviderException(
                    "cannot fetch " + request.uri() + ": " + explain(failure));
              }
              Response read =
                  new Response(
                      response.statusCode(),
                      OidcJson.parse(response.body()).orElseGet(OidcJson::object));
              if (read.status() >= 500 || read.status() == 429) {
                throw read.unexpected(request.uri());
              }
              return read;
            },
            blocking);
  }

  /** The request's own timeout ends with the header; cancelling also closes the connection. */
  private static CompletionStage<HttpResponse<byte[]>> withDeadline(
      HttpClient client, HttpRequest request) {
    CompletableFuture<HttpResponse<byte[]>> response =
        client.sendAsync(request, header -> new BoundedBody(MAX_RESPONSE_BYTES));
    return response
        .copy()
        .orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .whenComplete((whole, failure) -> response.cancel(true));
  }

  private HttpClient clientFor(OidcSettings provider, URI url) {
    try {
      if (!ProviderMetadata.isSameOrigin(url, URI.create(provider.issuer()))
          && !Stream.of(InetAddress.getAllByName(url.getHost())).allMatch(isPublic)) {
        throw new IOException(
            "it is an internal address outside the issuer; see relay.dns.allowed-networks");
      }
      return clients.asMap().computeIfAbsent(provider.caFile(), ProviderHttp::newClient);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static HttpClient newClient(Optional<String> caFile) {
    HttpClient.Builder builder =
        HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(TIMEOUT);
    caFile.map(ProviderHttp::trusting).ifPresent(builder::sslContext);
    return builder.build();
  }

  private static SSLContext trusting(String caFile) {
    try (InputStream file = Files.newInputStream(Path.of(caFile))) {
      KeyStore anchors = KeyStore.getInstance(KeyStore.getDefaultType());
      anchors.load(null, null);
      for (Certificate ca : CertificateFactory.getInstance("X.509").generateCertificates(file)) {
        anchors.setCertificateEntry("ca" + anchors.size(), ca);
      }
      if (anchors.size() == 0) {
        throw new IOException("it is empty");
      }
      TrustManagerFactory trust =
          TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      trust.init(anchors);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, trust.getTrustManagers(), null);
      return context;
    } catch (IOException | GeneralSecurityException e) {
      throw new UncheckedIOException(
          new IOException(
              "oidc-ca: " + caFile + " is not a readable PEM file of certificates on this node",
              e));
    }
  }

  private static String explain(Throwable failure) {
    for (Throwable cause : Throwables.getCausalChain(failure)) {
      if (cause instanceof TimeoutException
          || cause instanceof java.net.http.HttpTimeoutException) {
        return "no response within " + TIMEOUT.toSeconds() + " seconds";
      } else if (cause instanceof SSLException) {
        return "TLS failed (set oidc-ca for a private CA): "
            + OidcJson.quoted(String.valueOf(cause.getMessage()));
      } else if (cause instanceof ConnectException || cause instanceof UnknownHostException) {
        return "the host is unknown, or does not accept the connection";
      } else if (cause instanceof IOException) {
        return OidcJson.quoted(String.valueOf(cause.getMessage()));
      }
    }
    return Throwables.getRootCause(failure).getClass().getSimpleName();
  }

  private static Counter counter(MeterRegistry meters, String result) {
    return Counter.builder("staffetta.oidc.requests")
        .description("Requests to OpenID Connect providers, by result")
        .tag("result", result)
        .register(meters);
  }
}
