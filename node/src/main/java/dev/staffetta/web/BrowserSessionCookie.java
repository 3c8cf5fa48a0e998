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
  /** The prefix has browsers hold the server to it. */
  private static final String NAME = "__Host-staffetta";

  private BrowserSessionCookie() {}

  /** Keeps a token. */
  static HttpHeader setHeader(String token, Instant until) {
    long seconds = Math.max(0, Duration.between(Instant.now(), until).toSeconds());
    return header(token, seconds);
  }

  /** Has the browser forget it. */
  static HttpHeader clearHeader() {
    return header("", 0);
  }

  private static HttpHeader header(String token, long seconds) {
    return RawHeader.create(
        "Set-Cookie",
        "%s=%s; Path=/; Max-Age=%d; Secure; HttpOnly; SameSite=Strict"
            .formatted(NAME, token, seconds));
  }

  /** The token that comes with a request; empty: none, or another site had a part in it. */
  static Optional<String> tokenOf(HttpRequest request) {
    return isOfOwnPage(request)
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
   * To browsers, other ports and hosts of the same domain are the same site: they send the cookie
   * with what those ask for. Most say whence a request comes; of a WebSocket, some tell its origin
   * only (RFC 6455 10.2).
   */
  private static boolean isOfOwnPage(HttpRequest request) {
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
