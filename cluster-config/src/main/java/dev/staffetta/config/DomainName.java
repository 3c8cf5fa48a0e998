package dev.staffetta.config;

import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Normalises domain names: {@code Müller.example} and {@code xn--mller-kva.example} are the same
 * domain (RFC 5890 2.3.2.1, A-label and U-label).
 */
public final class DomainName {
  /** Of at least two labels (RFC 1123 2.1); the last one tells it from an address. */
  private static final Pattern HOST =
      Pattern.compile(
          "(?=.{1,253}$)([a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?\\.)++"
              + "(?![0-9]+$)[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?");

  /** Four times what DNS allows, for decomposed letters; conversion takes quadratic time. */
  private static final int MAX_CONVERTED_LENGTH = 1024;

  private DomainName() {}

  /**
   * Whether a name as {@link #normalize} gives it can be a host's in DNS, or a domain that has
   * mail.
   */
  public static boolean isHost(String name) {
    return HOST.matcher(name).matches();
  }

  /**
   * The name as it is kept and compared: lower-case, in ASCII. What can be no name in ASCII stays
   * as it is, but lower-case. A dot before it, as settings have it for what is below a domain,
   * stays.
   */
  public static String normalize(String written) {
    if (isAscii(written)) {
      return written.toLowerCase(Locale.ROOT);
    }
    int dots = 0;
    while (written.charAt(dots) == '.') {
      dots++;
    }
    if (dots > 0) {
      return written.substring(0, dots) + normalize(written.substring(dots));
    }
    if (written.length() > MAX_CONVERTED_LENGTH) {
      return Unicode.toLowerCase(written);
    }
    try {
      return IdnaEncoder.toAscii(written).toLowerCase(Locale.ROOT);
    } catch (RuntimeException e) {
      // Which one it is for a very long name differs between versions of Java.
      return written.toLowerCase(Locale.ROOT);
    }
  }

  /** A loop, since it is asked several times of every mail. */
  private static boolean isAscii(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) >= 0x80) {
        return false;
      }
    }
    return true;
  }
}
