package dev.staffetta.isolation.matrix;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.interfaces.RSAPublicKey;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;

/** As much of an OpenID provider as the verification of a JWT needs. */
final class TokenProvider implements AutoCloseable {
  private final KeyPair key = KeyPairGenerator.getInstance("RSA").generateKeyPair();
  private final HttpServer server =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);

  TokenProvider() throws GeneralSecurityException, IOException {
    byte[] modulus = ((RSAPublicKey) key.getPublic()).getModulus().toByteArray();
    serve(
        "/.well-known/openid-configuration",
        "{'issuer':'%s','jwks_uri':'%<s/keys','authorization_endpoint':'%<s/login','token_endpoint':'%<s/token'}"
            .formatted(issuer()));
    serve(
        "/keys",
        "{'keys':[{'kty':'RSA','kid':'1','e':'AQAB','n':'%s'}]}"
            .formatted(encode(Arrays.copyOfRange(modulus, 1, modulus.length))));
    server.start();
  }

  String issuer() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  /** Valid for an hour. */
  String accessToken(String address, String audience) throws GeneralSecurityException {
    long now = Instant.now().getEpochSecond();
    String claims =
        "{'iss':'%s','aud':'%s','iat':%d,'exp':%d,'sub':'%s','email':'%<s','email_verified':true}"
            .formatted(issuer(), audience, now, now + 3600, address);
    String signed = encode(json("{'alg':'RS256','kid':'1'}")) + "." + encode(json(claims));
    Signature signature = Signature.getInstance("SHA256withRSA");
    signature.initSign(key.getPrivate());
    signature.update(signed.getBytes(UTF_8));
    return signed + "." + encode(signature.sign());
  }

  @Override
  public void close() {
    server.stop(0);
  }

  private void serve(String path, String document) {
    byte[] body = json(document);
    server.createContext(
        path,
        exchange -> {
          try (exchange) {
            exchange.getResponseHeaders().add("Content-Type", "application/json");
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
          }
        });
  }

  private static byte[] json(String text) {
    return text.replace('\'', '"').getBytes(UTF_8);
  }

  private static String encode(byte[] bytes) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }
}
