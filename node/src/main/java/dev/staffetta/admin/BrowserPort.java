package dev.staffetta.admin;

/**
 * The alternate port of the admin console. Browsers block port 10080 (Fetch Standard, "bad port"),
 * which is the admin API's; when the API uses that port, it also listens on another one for
 * browsers.
 */
public final class BrowserPort {
  private static final int REFUSED = 10_080;
  private static final int INSTEAD = 10_082;

  private BrowserPort() {}

  /** Whether browsers refuse a port of the admin API. */
  static boolean isRefused(int port) {
    return port == REFUSED;
  }

  /** The port in place of the one that they refuse. */
  static int instead() {
    return INSTEAD;
  }

  /** Where a browser finds the page of the admin API at this address. */
  public static String url(String admin) {
    String refused = ":" + REFUSED;
    return admin.endsWith(refused)
        ? admin.substring(0, admin.length() - refused.length()) + ":" + INSTEAD
        : admin;
  }
}
