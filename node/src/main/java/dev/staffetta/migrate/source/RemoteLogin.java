package dev.staffetta.migrate.source;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Base64;
import java.util.Optional;

/**
 * Credentials for the old server.
 *
 * @param master logs in for the user with its own password, as SASL's authentication identity (RFC
 *     4616 2)
 */
public record RemoteLogin(String user, String password, Optional<String> master) {
  /** The SASL PLAIN message, in Base64. */
  String plain() {
    String identities = master.map(name -> user + "\0" + name).orElse("\0" + user);
    return Base64.getEncoder().encodeToString((identities + "\0" + password).getBytes(UTF_8));
  }

  /** Whether the user name and password can be sent in a command line. */
  boolean isPlainText() {
    return master.isEmpty() && (user + password).chars().allMatch(c -> c >= ' ' && c < 0x7f);
  }

  /** Without the password. */
  @Override
  public String toString() {
    return user + master.map(name -> " (as " + name + ")").orElse("");
  }
}
