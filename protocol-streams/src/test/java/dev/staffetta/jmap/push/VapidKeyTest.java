package dev.staffetta.jmap.push;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.staffetta.jmap.JmapJson;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.Signature;
import java.time.Instant;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class VapidKeyTest {
  private static final Pattern FIELD =
      Pattern.compile("vapid t=(([^.]+)\\.([^.]+))\\.([^.]+), k=(.+)");

  private static byte[] bytes(String base64) {
    return Base64.getUrlDecoder().decode(base64);
  }

  @Test
  void theAuthorizationHeaderCarriesAVerifiableJwt() throws Exception {
    VapidKey made = VapidKey.generate();
    VapidKey key = VapidKey.read(made.text());
    Instant now = Instant.parse("2026-01-02T03:04:05Z");
    Matcher field =
        FIELD.matcher(
            key.authorization(
                URI.create("https://push.example:8443/device/1?a=b"), "https://mx.example", now));
    assertThat(field.matches()).isTrue();
    assertThat(field.group(5)).isEqualTo(made.publicKey());
    assertThat(JmapJson.read(bytes(field.group(2))).path("alg").asText()).isEqualTo("ES256");
    JsonNode claims = JmapJson.read(bytes(field.group(3)));
    assertThat(claims.path("aud").asText()).isEqualTo("https://push.example:8443");
    assertThat(claims.path("sub").asText()).isEqualTo("https://mx.example");
    assertThat(claims.path("exp").asLong())
        .isBetween(now.getEpochSecond() + 60, now.getEpochSecond() + 86_400);
    Signature signature = Signature.getInstance("SHA256withECDSAinP1363Format");
    signature.initVerify(PushEncryption.decodePublicKey(bytes(field.group(5))));
    signature.update(field.group(1).getBytes(StandardCharsets.US_ASCII));
    assertThat(signature.verify(bytes(field.group(4)))).isTrue();
  }

  @Test
  void toStringHidesThePrivateKey() {
    VapidKey key = VapidKey.generate();
    assertThat(key.toString()).doesNotContain(key.text().substring(0, 40));
  }
}
