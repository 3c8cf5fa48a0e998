package dev.staffetta.web;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.staffetta.config.Settings;
import dev.staffetta.jmap.JmapJson;
import dev.staffetta.jmap.push.PushEncryption;
import dev.staffetta.jmap.push.PushSubscriptionSet;
import java.net.URI;
import java.net.URISyntaxException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import javax.net.ssl.SSLContext;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/** Sends messages to the push services that clients name (RFC 8030 5). */
final class WebPushClient {
  /** How long a push service keeps a message that it cannot deliver. */
  private static final Duration TIME_TO_LIVE = Duration.ofDays(1);

  private final PublicHttpsClient client;
  private final VapidKeyProvider vapidKeys;
  private final String contactUrl;

  /**
   * Creates the client.
   *
   * @param sslContext the TLS context that verifies the push services' certificates
   * @param vapidKeys identifies this cluster to the push services
   */
  WebPushClient(
      ActorSystem<?> system, Settings settings, SSLContext sslContext, VapidKeyProvider vapidKeys) {
    this.client = new PublicHttpsClient(system, settings, sslContext);
    this.vapidKeys = vapidKeys;
    this.contactUrl = "https://" + settings.node().hostName().orElse("localhost");
  }

  /** Sends a message to a subscription and returns the HTTP status code. */
  CompletionStage<Integer> send(ObjectNode subscription, ObjectNode message) {
    try {
      URI url = new URI(subscription.path("url").asText()).parseServerAuthority();
      return client.send(url, request(url, subscription.path("keys"), JmapJson.write(message)));
    } catch (GeneralSecurityException | URISyntaxException e) {
      return CompletableFuture.failedStage(e);
    }
  }

  private HttpRequest request(URI url, JsonNode keys, byte[] message)
      throws GeneralSecurityException {
    HttpRequest plain =
        HttpRequest.POST("/")
            .addHeader(RawHeader.create("TTL", Long.toString(TIME_TO_LIVE.toSeconds())));
    HttpRequest request =
        vapidKeys
            .get()
            .map(vapidKey -> vapidKey.authorization(url, contactUrl, Instant.now()))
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
}
