package dev.staffetta.web;

import dev.staffetta.config.ListenerService;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.model.Uri;
import org.apache.pekko.http.javadsl.model.headers.Location;
import org.apache.pekko.http.javadsl.server.Route;

/** Redirects a plain HTTP request to the same path over HTTPS. */
final class HttpsRedirectRoute extends WebRoute {
  private static final int HTTPS_PORT = 443;

  HttpsRedirectRoute(WebContext context) {
    super(context);
  }

  @Override
  public Route route() {
    int port = context().settings().listeners().services().get(ListenerService.WEB).port();
    return extractUri(
        uri -> get(() -> complete(redirectTo(uri.scheme("https").port(port(uri, port))))));
  }

  /** A client that used the standard HTTP port is redirected to the standard HTTPS port. */
  private static int port(Uri uri, int port) {
    return uri.getPort() == 80 ? HTTPS_PORT : port;
  }

  private static HttpResponse redirectTo(Uri uri) {
    return text(StatusCodes.PERMANENT_REDIRECT, "this is served by HTTPS only")
        .addHeader(Location.create(uri));
  }
}
