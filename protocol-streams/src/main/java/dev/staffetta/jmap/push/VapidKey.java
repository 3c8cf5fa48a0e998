package dev.staffetta.jmap.push;

import dev.staffetta.jmap.JmapJson;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.interfaces.ECPublicKey;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;

/**
 * The key with which a server identifies itself to push services, most of which accept messages
 * only from the server for which a browser has subscribed (VAPID, RFC 8292).
 *
 * @param publicKey an uncompressed P-256 point in base64url, as browsers expect it
 */
public record VapidKey(PrivateKey secret, String publicKey) {
  private static final Base64.Encoder BASE64 = Base64.getUrlEncoder().withoutPadding();

  /** RFC 8292 2 allows a token lifetime of at most a day. */
  private static final Duration TOKEN_LIFETIME = Duration.ofHours(12);

  /** Generates a new key pair. */
  public static VapidKey generate() {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(new ECGenParameterSpec("secp256r1"));
      KeyPair pair = generator.generateKeyPair();
      return new VapidKey(
          pair.getPrivate(),
          BASE64.encodeToString(PushEncryption.encodePublicKey((ECPublicKey) pair.getPublic())));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("P-256 is not available in this JDK", e);
    }
  }

  /** Reads what {@link #text} wrote. */
  public static VapidKey read(String text) {
    String[] keys = text.split(" ", -1);
    try {
      return new VapidKey(
          KeyFactory.getInstance("EC")
              .generatePrivate(new PKCS8EncodedKeySpec(Base64.getUrlDecoder().decode(keys[0]))),
          keys[1]);
    } catch (GeneralSecurityException e) {
      throw new IllegalArgumentException("invalid VAPID key", e);
    }
  }

  /** The key pair in its stored form. */
  public String text() {
    return BASE64.encodeToString(secret.getEncoded()) + " " + publicKey;
  }

  /**
   * The value of the {@code Authorization} header of a push message (RFC 8292 3).
   *
   * @param endpoint the push endpoint
   * @param contact a URL at which the push service can reach the server's operator
   */
  public String authorization(URI endpoint, String contact, Instant now) {
    String origin = endpoint.getScheme() + "://" + endpoint.getRawAuthority();
    String claims =
        encodePart(JmapJson.object().put("typ", "JWT").put("alg", "ES256"))
            + "."
            + encodePart(
                JmapJson.object()
                    .put("aud", origin)
                    .put("exp", now.plus(TOKEN_LIFETIME).getEpochSecond())
                    .put("sub", contact));
    try {
      Signature signature = Signature.getInstance("SHA256withECDSAinP1363Format");
      signature.initSign(secret);
      signature.update(claims.getBytes(StandardCharsets.US_ASCII));
      return "vapid t=%s.%s, k=%s"
          .formatted(claims, BASE64.encodeToString(signature.sign()), publicKey);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot sign the VAPID token", e);
    }
  }

  private static String encodePart(com.fasterxml.jackson.databind.JsonNode json) {
    return BASE64.encodeToString(JmapJson.write(json));
  }

  /** Omits the private key, since this may be logged. */
  @Override
  public String toString() {
    return "VapidKey[" + publicKey + "]";
  }
}
