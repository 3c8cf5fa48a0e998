package dev.staffetta.migrate.source;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.staffetta.migrate.oauth.AccessTokens;
import java.io.IOException;
import java.util.Base64;
import java.util.Optional;

/**
 * Credentials for the old server: a password, or a source of OAuth access tokens.
 *
 * @param master logs in for the user with its own password, as SASL's authentication identity (RFC
 *     4616 2)
 * @param tokens is asked at each login, since a token may expire during an import
 */
public record RemoteLogin(
    String user, String password, Optional<String> master, Optional<AccessTokens> tokens) {
  /**
   * What the client sends in a SASL exchange, in Base64.
   *
   * @param errorAcknowledgement answers the challenge that precedes a refusal (RFC 7628 3.2.3)
   */
  record Sasl(String mechanism, String response, String errorAcknowledgement) {
    @Override
    public String toString() {
      return mechanism;
    }
  }

  public static RemoteLogin withPassword(String user, String password, Optional<String> master) {
    return new RemoteLogin(user, password, master, Optional.empty());
  }

  public static RemoteLogin withTokens(String user, AccessTokens tokens) {
    return new RemoteLogin(user, "", Optional.empty(), Optional.of(tokens));
  }

  /** PLAIN for a password. For a token OAUTHBEARER (RFC 7628 3.1), or else XOAUTH2. */
  Sasl sasl(RemoteServer server, boolean offersOauthBearer) throws IOException {
    if (tokens.isEmpty()) {
      String identities = master.map(name -> user + "\0" + name).orElse("\0" + user);
      return new Sasl("PLAIN", base64(identities + "\0" + password), "*");
    }
    String auth = "\1auth=Bearer " + tokens.get().tokenFor(user) + "\1\1";
    if (!offersOauthBearer) {
      return new Sasl("XOAUTH2", base64("user=" + user + auth), "");
    }
    String header = "n,a=" + user.replace("=", "=3D").replace(",", "=2C") + ",";
    return new Sasl(
        "OAUTHBEARER",
        base64(header + "\1host=" + server.host() + "\1port=" + server.port() + auth),
        base64("\1"));
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
  }

  boolean usesToken() {
    return tokens.isPresent();
  }

  /** Whether it is a user name and password that can be sent in a command line. */
  boolean isPlainText() {
    return !usesToken()
        && master.isEmpty()
        && (user + password).chars().allMatch(c -> c >= ' ' && c < 0x7f);
  }

  /** Describes the login without the password. */
  @Override
  public String toString() {
    return user + master.map(name -> " (as " + name + ")").orElse("");
  }
}
