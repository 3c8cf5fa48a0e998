package dev.staffetta.core.mime;

import com.google.common.base.CharMatcher;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Looks up charsets by the names used in mail, and decodes text that declares none. */
public final class Charsets {
  /** ISO 8859-1 with printable characters in place of the C1 controls. */
  static final Charset WINDOWS_1252 = Charset.forName("windows-1252");

  private static final int MAX_NAME_LENGTH = 80;

  private static final Pattern PUNCTUATION = Pattern.compile("[^a-z0-9]");
  private static final Pattern X_PREFIX = Pattern.compile("^x(?=[a-z])");
  private static final Pattern CODE_PAGE_PREFIX =
      Pattern.compile("^(dos|ibm|codepage|pc)(?=[0-9])");
  private static final Pattern WINDOWS_PREFIX = Pattern.compile("^win(?=[0-9])");

  private static final Map<String, Charset> BY_NAME = new HashMap<>();

  /** Charsets by {@link #shortened} name. */
  private static final Map<String, Charset> BY_SHORT_NAME = new HashMap<>();

  static {
    for (Charset charset : Charset.availableCharsets().values()) {
      BY_NAME.put(charset.name().toLowerCase(Locale.ROOT), charset);
      for (String alias : charset.aliases()) {
        BY_NAME.putIfAbsent(alias.toLowerCase(Locale.ROOT), charset);
      }
    }
    // Mail clients label a Windows code page with the name of the standard that it extends, and
    // Java takes some "cp" names for IBM's. The WHATWG Encoding Standard (4.2) is the reference.
    replace("windows-1252", "iso-8859-1");
    replace("windows-1254", "iso-8859-9");
    replace("x-windows-874", "tis-620", "iso-8859-11", "cp874");
    replace("gb18030", "gb2312", "gbk");
    replace("x-ms950-hkscs", "big5", "big5-hkscs", "cp950", "windows-950");
    replace("x-windows-949", "euc-kr", "cp949");
    replace("windows-31j", "shift_jis", "cp932");
    replace("x-eucjp-open", "euc-jp");
    replace("x-windows-iso2022jp", "iso-2022-jp", "cp50220", "cp50221");
    // Labels that Java does not know.
    addAliases("utf-8", "unicode-1-1-utf-8", "unicode20utf8", "utf8mb4");
    addAliases("utf-16be", "unicodefffe");
    addAliases("x-utf-16le-bom", "unicode", "csunicode", "unicodefeff", "ucs-2", "iso-10646-ucs-2");
    addAliases("windows-1252", "ansi", "x-user-defined");
    addAliases("iso-8859-6", "iso-8859-6-e", "iso-8859-6-i", "csiso88596e", "csiso88596i");
    addAliases(
        "iso-8859-8",
        "iso-8859-8-e",
        "iso-8859-8-i",
        "csiso88598e",
        "csiso88598i",
        "visual",
        "logical");
    addAliases("koi8-r", "koi");
    addAliases("koi8-u", "koi8-ru");
    addAliases("x-macroman", "macintosh", "csmacintosh", "mac");
    addAliases("x-maccentraleurope", "x-mac-ce");
    addAliases("x-maccyrillic", "x-mac-ukrainian");
    addAliases("gb18030", "chinese", "csgb2312", "csiso58gb231280", "iso-ir-58");
    addAliases("big5", "cn-big5", "x-x-big5");
    addAliases("euc-kr", "korean", "csksc56011987", "iso-ir-149", "ks_c_5601-1989");
    addAliases("euc-jp", "cp51932");
    addAliases("windows-31j", "x-mac-japanese");
    BY_NAME.forEach((name, charset) -> BY_SHORT_NAME.putIfAbsent(shortened(name), charset));
  }

  private Charsets() {}

  /** Makes all names of these charsets stand for a superset. */
  private static void replace(String superset, String... names) {
    // A runtime without the jdk.charsets module lacks some charsets.
    if (BY_NAME.containsKey(superset)) {
      Charset larger = BY_NAME.get(superset);
      for (String name : names) {
        Charset smaller = BY_NAME.get(name);
        BY_NAME.replaceAll((_, charset) -> charset.equals(smaller) ? larger : charset);
      }
    }
  }

  private static void addAliases(String known, String... aliases) {
    for (String alias : aliases) {
      BY_NAME.compute(alias, (_, before) -> BY_NAME.getOrDefault(known, before));
    }
  }

  /**
   * Normalizes a charset name, so that {@code cp-850}, {@code CP 850}, {@code dos850} and {@code
   * x-cp850} are equal.
   */
  private static String shortened(String name) {
    String plain = PUNCTUATION.matcher(name).replaceAll("");
    plain = X_PREFIX.matcher(plain).replaceFirst("");
    plain = CODE_PAGE_PREFIX.matcher(plain).replaceFirst("cp");
    return WINDOWS_PREFIX.matcher(plain).replaceFirst("windows");
  }

  /**
   * Looks up a charset, ignoring case and spelling variants. Empty for an unknown name and for
   * us-ascii, which is treated as unlabelled.
   */
  public static Optional<Charset> named(String name) {
    return find(name).filter(charset -> !charset.equals(StandardCharsets.US_ASCII));
  }

  static boolean isKnown(String name) {
    return find(name).isPresent();
  }

  private static Optional<Charset> find(String name) {
    String wanted = name.strip().toLowerCase(Locale.ROOT);
    Charset charset = BY_NAME.get(wanted);
    if (charset == null && wanted.length() <= MAX_NAME_LENGTH) {
      charset = BY_SHORT_NAME.get(shortened(wanted));
    }
    int end = wanted.indexOf(' ');
    if (charset == null && end > 0) {
      // Ignore trailing text, such as a parameter value without a name.
      return find(wanted.substring(0, end));
    }
    return Optional.ofNullable(charset);
  }

  /**
   * Decodes text in the named charset, or with {@link #decodeUnlabelled} if the charset is unknown.
   */
  static String decode(byte[] octets, String charset) {
    Optional<Charset> known = named(charset);
    return known.isPresent()
        ? new String(octets, known.get())
        : decodeUnlabelled(new String(octets, StandardCharsets.ISO_8859_1));
  }

  /** Decodes text that declares no charset: as UTF-8 if valid, otherwise as windows-1252. */
  static String decodeUnlabelled(String octets) {
    if (CharMatcher.ascii().matchesAllOf(octets)) {
      return octets;
    }
    byte[] bytes = octets.getBytes(StandardCharsets.ISO_8859_1);
    try {
      return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
    } catch (CharacterCodingException notUtf8) {
      return new String(bytes, WINDOWS_1252);
    }
  }
}
