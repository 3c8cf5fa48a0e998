package dev.staffetta.account;

import java.util.Set;

/**
 * Tags that identify the credential a session logged in with. Nodes exchange them when a credential
 * is revoked.
 */
public final class LoginMeans {
  private static final String PASSWORD = "password";
  private static final String PAGE = "page";
  private static final String APP = "app";

  private LoginMeans() {}

  /** A new password ends what came by the old one, and all pages. */
  public static Set<String> ofOwnPassword() {
    return Set.of(PASSWORD, PAGE);
  }

  /** The account's own password, in a mail program. */
  static Set<String> password() {
    return Set.of(PASSWORD);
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
  static Set<String> page(String token) {
    return Set.of(PAGE, onePage(token));
  }

  static String onePage(String token) {
    return PAGE + " " + token;
  }
}
