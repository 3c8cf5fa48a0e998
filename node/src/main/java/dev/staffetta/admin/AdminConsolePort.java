package dev.staffetta.admin;

/**
 * The alternate port of the admin console. Browsers block port 10080 (Fetch Standard, "bad port"),
 * which is the admin API's; when the API uses that port, it also listens on another one for
 * browsers.
 */
public final class AdminConsolePort {
  private static final int BLOCKED_PORT = 10_080;
  private static final int ALTERNATE_PORT = 10_082;

  private AdminConsolePort() {}

  /** Whether browsers refuse a port of the admin API. */
  static boolean isBlocked(int port) {
    return port == BLOCKED_PORT;
  }

  /** The port in place of the one that they refuse. */
  static int alternatePort() {
    return ALTERNATE_PORT;
  }

  /** Where a browser finds the page of the admin API at this address. */
  public static String url(String admin) {
    String refused = ":" + BLOCKED_PORT;
    return admin.endsWith(refused)
        ? admin.substring(0, admin.length() - refused.length()) + ":" + ALTERNATE_PORT
        : admin;
  }
}
