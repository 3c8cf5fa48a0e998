package dev.staffetta.web;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.staffetta.config.Settings;
import dev.staffetta.jmap.JmapJson;
import dev.staffetta.jmap.push.PushEncryption;
import dev.staffetta.jmap.push.PushSubscriptionSet;
import dev.staffetta.relay.route.OutboundAddressFilter;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.http.javadsl.ClientTransport;
import org.apache.pekko.http.javadsl.ConnectionContext;
import org.apache.pekko.http.javadsl.Http;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.Uri;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.http.javadsl.settings.ClientConnectionSettings;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;

/**
 * Sends messages to the push services that clients name (RFC 8030 5). Any account holder can choose
 * these untrusted servers, so only public addresses are contacted, whatever the name resolves to,
 * unless the settings allow others ({@code relay.dns.allowed-networks}).
 */
final class WebPushClient {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  /** How long a service keeps what it cannot deliver. */
  private static final Duration TIME_TO_LIVE = Duration.ofDays(1);

  private final ActorSystem<?> system;
  private final OutboundAddressFilter reachable;
  private final SSLContext authorities;
  private final VapidKeyProvider key;
  private final String contact;
  private final Executor blocking;

  /**
   * @param authorities by which the services' certificates are checked
   * @param key by which they know who sends
   */
  WebPushClient(
      ActorSystem<?> system, Settings settings, SSLContext authorities, VapidKeyProvider key) {
    this.system = system;
    this.reachable = new OutboundAddressFilter(settings.relay().dns().allowedNetworks());
    this.authorities = authorities;
    this.key = key;
    this.contact = "https://" + settings.node().hostName().orElse("localhost");
    this.blocking = system.dispatchers().lookup(DispatcherSelector.blocking());
  }

  /** Sends a message to a subscription; gives the status of the answer. */
  CompletionStage<Integer> send(ObjectNode subscription, ObjectNode message) {
    HttpRequest request;
    Uri uri = Uri.create(subscription.path("url").asText());
    try {
      request = request(uri, subscription.path("keys"), JmapJson.write(message));
    } catch (GeneralSecurityException e) {
      return CompletableFuture.failedStage(e);
    }
    return CompletableFuture.supplyAsync(() -> address(uri.host().address()), blocking)
        .thenCompose(address -> send(uri, request, address))
        .orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
  }

  private HttpRequest request(Uri uri, JsonNode keys, byte[] message)
      throws GeneralSecurityException {
    HttpRequest plain =
        HttpRequest.POST(uri.toRelative().toString())
            .addHeader(RawHeader.create("TTL", Long.toString(TIME_TO_LIVE.toSeconds())))
            .addHeader(RawHeader.create("Host", host(uri)));
    HttpRequest request =
        key.get()
            .map(own -> own.authorization(URI.create(uri.toString()), contact, Instant.now()))
            .map(value -> plain.addHeader(RawHeader.create("Authorization", value)))
            .orElse(plain);
    if (!keys.isObject()) {
      return request.withEntity(ContentTypes.APPLICATION_JSON, message);
    }
    byte[] encrypted =
        PushEncryption.encrypt(
            message,
            PushSubscriptionSet.decodeBase64Url(keys.path("p256dh").asText()),
            PushSubscriptionSet.decodeBase64Url(keys.path("auth").asText()));
    return request
        .withEntity(ContentTypes.APPLICATION_OCTET_STREAM, encrypted)
        .addHeader(RawHeader.create("Content-Encoding", "aes128gcm"));
  }

  private static String host(Uri uri) {
    String host = uri.host().address();
    return uri.getPort() == 443 ? host : host + ":" + uri.getPort();
  }

  private InetAddress address(String host) {
    try {
      return Stream.of(InetAddress.getAllByName(host))
          .filter(reachable::allows)
          .findFirst()
          .orElseThrow(
              () ->
                  new IllegalArgumentException(
                      host + " is not of the public network (relay.dns.allowed-networks)"));
    } catch (UnknownHostException e) {
      throw new IllegalArgumentException(host + " has no address", e);
    }
  }

  /** To that address only, and without following anybody elsewhere. */
  private CompletionStage<Integer> send(Uri uri, HttpRequest request, InetAddress address) {
    scala.concurrent.duration.FiniteDuration patience =
        scala.jdk.javaapi.DurationConverters.toScala(TIMEOUT);
    ClientConnectionSettings connection =
        ClientConnectionSettings.create(system.classicSystem())
            .withConnectingTimeout(patience)
            .withIdleTimeout(patience)
            .withTransport(
                ClientTransport.withCustomResolver(
                    (name, port) ->
                        CompletableFuture.completedStage(
                            new InetSocketAddress(address, uri.getPort()))));
    return Source.single(request)
        .concat(Source.maybe())
        .via(
            Http.get(system)
                .connectionTo(uri.host().address())
                .toPort(uri.getPort())
                .withCustomHttpsConnectionContext(ConnectionContext.httpsClient(authorities))
                .withClientConnectionSettings(connection)
                .https())
        .map(
            response -> {
              // Whatever it says besides: the connection ends with the stream.
              response.entity().getDataBytes().runWith(Sink.cancelled(), system);
              return response.status().intValue();
            })
        .completionTimeout(TIMEOUT)
        .runWith(Sink.headOption(), system)
        .thenCompose(
            status ->
                status
                    .map(CompletableFuture::completedStage)
                    .orElseGet(() -> CompletableFuture.failedStage(new IOException("no answer"))));
  }
}
