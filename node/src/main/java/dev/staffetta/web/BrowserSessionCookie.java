package dev.staffetta.web;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.StreamSupport;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.headers.Cookie;
import org.apache.pekko.http.javadsl.model.headers.HttpCookiePair;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/**
 * The browser session cookie. Scripts cannot read its token, and it is sent only to this server,
 * only over HTTPS and never with a cross-site request (RFC 6265bis).
 */
final class BrowserSessionCookie {
  /** The {@code __Host-} prefix makes browsers enforce the cookie's security attributes. */
  private static final String NAME = "__Host-staffetta";

  private BrowserSessionCookie() {}

  /** The header that stores a session token in the browser. */
  static HttpHeader setHeader(String token, Instant expiresAt) {
    long seconds = Math.max(0, Duration.between(Instant.now(), expiresAt).toSeconds());
    return header(token, seconds);
  }

  /** The header that deletes the cookie. */
  static HttpHeader clearHeader() {
    return header("", 0);
  }

  private static HttpHeader header(String token, long seconds) {
    return RawHeader.create(
        "Set-Cookie",
        "%s=%s; Path=/; Max-Age=%d; Secure; HttpOnly; SameSite=Strict"
            .formatted(NAME, token, seconds));
  }

  /** The request's session token; empty if there is none or the request is cross-origin. */
  static Optional<String> tokenOf(HttpRequest request) {
    return isSameOrigin(request)
        ? request
            .getHeader(Cookie.class)
            .flatMap(
                cookies ->
                    StreamSupport.stream(cookies.getCookies().spliterator(), false)
                        .filter(cookie -> cookie.name().equals(NAME))
                        .map(HttpCookiePair::value)
                        .findFirst())
        : Optional.empty();
  }

  /**
   * Browsers treat other ports and hosts of a domain as the same site, and send the cookie with
   * their requests. Most send {@code Sec-Fetch-Site}; for a WebSocket, some send only {@code
   * Origin} (RFC 6455 10.2).
   */
  private static boolean isSameOrigin(HttpRequest request) {
    return request
        .getHeader("Sec-Fetch-Site")
        .map(HttpHeader::value)
        .map(site -> site.equals("same-origin") || site.equals("none"))
        .or(
            () ->
                request
                    .getHeader("Origin")
                    .map(HttpHeader::value)
                    .map(ServerOrigin.of(request)::equals))
        .orElse(true);
  }
}
