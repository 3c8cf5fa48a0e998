package dev.staffetta.admin.access;

import java.util.Optional;
import java.util.stream.StreamSupport;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.headers.Cookie;
import org.apache.pekko.http.javadsl.model.headers.HttpCookiePair;

/**
 * The session cookie of the admin console, and its protection against CSRF: the cookie is
 * SameSite=Strict, and is accepted only together with a header that no other origin can make a
 * browser send.
 */
public final class ConsoleCookie {
  public static final String NAME = "__Host-staffetta-admin";
  public static final String CSRF_HEADER = "X-Staffetta-Console";

  private static final String ATTRIBUTES = "; Path=/; Secure; HttpOnly; SameSite=Strict";

  /** The value of {@code Set-Cookie} that deletes the cookie. */
  static final String CLEARED = NAME + "=" + ATTRIBUTES + "; Max-Age=0";

  private ConsoleCookie() {}

  /** The session token of a request from the console. */
  public static Optional<String> tokenOf(HttpRequest request) {
    return request.getHeader(Cookie.class).filter(cookies -> isFromConsole(request)).stream()
        .flatMap(cookies -> StreamSupport.stream(cookies.getCookies().spliterator(), false))
        .filter(cookie -> cookie.name().equals(NAME))
        .map(HttpCookiePair::value)
        .findFirst();
  }

  static boolean isFromConsole(HttpRequest request) {
    return request.getHeader(CSRF_HEADER).isPresent()
        && request
            .getHeader("Sec-Fetch-Site")
            .map(HttpHeader::value)
            .orElse("same-origin")
            .equals("same-origin");
  }

  /** The value of {@code Set-Cookie} for a session. The browser drops it when it is closed. */
  public static String of(String token) {
    return NAME + "=" + token + ATTRIBUTES;
  }
}
