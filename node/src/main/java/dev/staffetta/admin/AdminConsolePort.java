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

  /** Whether browsers block the port. */
  static boolean isBlocked(int port) {
    return port == BLOCKED_PORT;
  }

  /** The port that browsers use instead of the blocked one. */
  static int alternatePort() {
    return ALTERNATE_PORT;
  }

  /** The console's URL for the admin API at the given URL. */
  public static String url(String adminUrl) {
    String blockedSuffix = ":" + BLOCKED_PORT;
    return adminUrl.endsWith(blockedSuffix)
        ? adminUrl.substring(0, adminUrl.length() - blockedSuffix.length()) + ":" + ALTERNATE_PORT
        : adminUrl;
  }
}
