package dev.staffetta.sasl;

import dev.staffetta.model.AccountId;
import java.util.Base64;
import java.util.Optional;

/**
 * The one message of the mechanism PLAIN (RFC 4616 2): {@code [authzid] NUL authcid NUL passwd} in
 * UTF-8.
 *
 * @param authorizationIdentity whom to act as; empty: the user
 * @param user the authentication identity, not empty
 * @param password not empty
 */
public record PlainCredentials(
    Optional<String> authorizationIdentity, String user, String password) {
  /**
   * Reads a response as the line protocols carry it.
   *
   * @param base64 the response; {@code =} is the empty one
   * @return empty when it is not Base64 or not such a message
   */
  public static Optional<PlainCredentials> parse(String base64) {
    try {
      byte[] message = Base64.getDecoder().decode(base64.equals("=") ? "" : base64);
      // A NUL after the password only ends it, as in C: it cannot hold one.
      return split(CredentialDecoder.of(message).replaceFirst("\0\\z", "").split("\0", -1));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  private static Optional<PlainCredentials> split(String[] parts) {
    if (parts.length != 3 || parts[1].isEmpty() || parts[2].isEmpty()) {
      return Optional.empty();
    }
    Optional<String> authzid = Optional.of(parts[0]).filter(id -> !id.isEmpty());
    return Optional.of(new PlainCredentials(authzid, parts[1], parts[2]));
  }

  /** Whether the user wants to act as somebody else, which nobody here may. */
  public boolean isImpersonation() {
    return authorizationIdentity.isPresent()
        && !name(authorizationIdentity.get()).equals(name(user));
  }

  /** However it is written, an address names one account. */
  private static String name(String identity) {
    int at = identity.lastIndexOf('@');
    return at < 1 || at == identity.length() - 1
        ? AccountId.fold(identity)
        : new AccountId(identity).address();
  }

  /** Without the password: this may end in a log. */
  @Override
  public String toString() {
    return "PlainCredentials[user=" + user + "]";
  }
}
