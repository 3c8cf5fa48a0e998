package dev.staffetta.web;

import org.apache.pekko.http.javadsl.model.Host;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.Uri;

/**
 * This server's origin as the client sees it, whatever proxy is in front of it: for example {@code
 * https://mail.example.com} (RFC 6454 6.2).
 */
final class ServerOrigin {
  private ServerOrigin() {}

  static String of(HttpRequest request) {
    Uri uri = request.getUri();
    Host host = uri.host();
    String name = host.isIPv6() ? "[" + host.address() + "]" : host.address();
    // The HTTP/1.1 layer does not know of the TLS below it, and assumes port 80 for a host without
    // a port.
    int defaultPort = uri.getScheme().equals("https") ? 443 : 80;
    return "https://" + name + (uri.getPort() == defaultPort ? "" : ":" + uri.getPort());
  }
}
