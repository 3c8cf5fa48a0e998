package dev.staffetta.web;

import java.util.Locale;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.pekko.http.javadsl.model.ContentType;
import org.apache.pekko.http.javadsl.model.ContentTypes;

/**
 * Chooses the Content-Type of a download: the one that the client asks for (RFC 8620 6.2), unless a
 * browser would run or apply it. The pages' policy trusts scripts and styles of our own origin, so
 * an attachment must never have such a type. With {@code nosniff}, browsers refuse {@code
 * application/octet-stream} as either.
 */
final class DownloadType {
  /** The HTML, XML and JavaScript types of WHATWG MIME Sniffing 4.6, and other active content. */
  private static final Pattern ACTIVE_TYPES =
      Pattern.compile(
          "multipart/.*|[^/]*/(?:.*\\+xml|(?:x-)?(?:html|xml|xsl|css|wasm|shockwave-flash"
              + "|(?:java|ecma|j|live|vb)script[0-9.]*))");

  /** Limits the requested type's length, because its parser is recursive. */
  private static final int MAX_LENGTH = 512;

  private DownloadType() {}

  /**
   * The type to send; {@code application/octet-stream} if none, a bad or an active one is named.
   */
  static ContentType of(Optional<String> requested) {
    try {
      return requested
          .filter(text -> text.length() <= MAX_LENGTH)
          .map(ContentTypes::parse)
          .filter(DownloadType::isPassive)
          .orElse(ContentTypes.APPLICATION_OCTET_STREAM);
    } catch (IllegalArgumentException | NoSuchElementException e) {
      // The library reports a syntax error as NoSuchElementException.
      return ContentTypes.APPLICATION_OCTET_STREAM;
    }
  }

  private static boolean isPassive(ContentType type) {
    String essence = type.mediaType().mainType() + "/" + type.mediaType().subType();
    // Browsers split the field at commas and take the last type (WHATWG Fetch 3.5).
    return !ACTIVE_TYPES.matcher(essence.toLowerCase(Locale.ROOT)).matches()
        && !type.toString().contains(",");
  }
}
