package dev.staffetta.account.oidc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import dev.staffetta.model.DomainSettings;
import dev.staffetta.model.OidcSettings;
import dev.staffetta.model.Refusal;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a provider, or a client with made-up tokens, can make a node do. */
class ProviderLimitsTest {
  private final ProviderHttp http =
      new ProviderHttp(Runnable::run, address -> false, new SimpleMeterRegistry());
  private final AtomicInteger requests = new AtomicInteger();
  private HttpServer server;

  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          requests.incrementAndGet();
          try (exchange) {
            boolean isMoved = exchange.getRequestURI().getPath().equals("/moved");
            exchange.getResponseHeaders().add("Location", "/large");
            exchange.sendResponseHeaders(isMoved ? 302 : 200, 0);
            exchange
                .getResponseBody()
                .write(new byte[isMoved ? 0 : ProviderHttp.MAX_RESPONSE_BYTES + 1]);
          }
        });
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  @Test
  void aLargeResponseIsAbandonedAndARedirectIsNotFollowed() {
    assertThat(problem(origin(), "/large")).contains("larger than");
    assertThat(problem(origin(), "/moved")).contains("status 302");
    assertThat(requests).hasValue(2);
  }

  @Test
  void anInternalAddressOutsideTheIssuerIsNotContacted() {
    assertThat(problem("https://id.example", "/large")).contains("internal address");
    assertThat(requests).hasValue(0);
  }

  @Test
  void endpointsMustUseHttps() {
    ProviderMetadata metadata =
        new ProviderMetadata(
            URI.create("https://id.example"),
            OidcJson.object().put("a", origin()).put("b", "javascript://id.example/x"));
    assertThatThrownBy(() -> metadata.require("a")).hasMessageContaining("not an https:// URL");
    assertThatThrownBy(() -> metadata.require("b")).hasMessageContaining("not an https:// URL");
  }

  @Test
  void fetchesAreRateLimitedAndAnOldValueServesForADay() {
    AtomicLong nanos = new AtomicLong();
    FetchedValue<String> value =
        new FetchedValue<>(
            () ->
                requests.incrementAndGet() == 1
                    ? CompletableFuture.completedStage("keys")
                    : CompletableFuture.failedStage(new ProviderException("down")),
            nanos::get);
    Duration age = Duration.ofSeconds(3);
    assertThat(value.fresh(age)).isCompletedWithValue("keys");
    assertThat(value.fresh(age)).isCompletedWithValue("keys");
    nanos.set(age.toNanos());
    assertThat(value.fresh(age)).isCompletedExceptionally();
    assertThat(value.freshOrStale(age)).isCompletedWithValue("keys");
    assertThat(requests).hasValue(2);
    nanos.set(Duration.ofDays(1).toNanos());
    assertThat(value.freshOrStale(age)).isCompletedExceptionally();
  }

  private String origin() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  private String problem(String issuer, String path) {
    DomainSettings all =
        DomainSettings.NONE.with(Map.of("oidc-issuer", issuer, "oidc-client-id", "mail"));
    URI url = URI.create(origin() + path);
    return http.send(
            OidcSettings.of("example.com", all).orElseThrow(),
            HttpRequest.newBuilder(url),
            response -> response.requireOk(url).toString())
        .exceptionally(
            failure ->
                Refusal.of(failure).code() == Refusal.Code.UNAVAILABLE
                    ? ProviderException.describe(failure)
                    : "")
        .toCompletableFuture()
        .join();
  }
}
