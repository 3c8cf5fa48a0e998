package dev.staffetta.account.auth;

import java.util.Set;

/**
 * Tags that identify the credential a session logged in with. Nodes exchange them when a credential
 * is revoked.
 */
public final class CredentialTags {
  private static final String PASSWORD = "password";
  private static final String BROWSER_SESSION = "page";
  private static final String APP = "app";

  private CredentialTags() {}

  /** A new password ends what came by the old one, and all pages. */
  public static Set<String> ofOwnPassword() {
    return Set.of(PASSWORD, BROWSER_SESSION);
  }

  /** The account's own password, in a mail program. */
  static Set<String> password() {
    return Set.of(PASSWORD);
  }

  /** An access token of an OpenID provider. */
  static Set<String> accessToken() {
    return Set.of("token");
  }

  static Set<String> appPassword(String name) {
    return Set.of(APP, oneAppPassword(name));
  }

  static String oneAppPassword(String name) {
    return APP + " " + name;
  }

  static String anyAppPassword() {
    return APP;
  }

  /**
   * A browser.
   *
   * @param token its digest
   */
  static Set<String> browserSession(String token) {
    return Set.of(BROWSER_SESSION, oneBrowserSession(token));
  }

  static String oneBrowserSession(String token) {
    return BROWSER_SESSION + " " + token;
  }
}
