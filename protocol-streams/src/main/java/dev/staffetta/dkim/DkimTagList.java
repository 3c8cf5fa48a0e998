package dev.staffetta.dkim;

import com.google.common.base.CharMatcher;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * A list of tags and values, as used in DKIM signatures and key records (RFC 6376 3.2).
 *
 * @param values without white space around them
 */
record DkimTagList(Map<String, String> values) {
  private static final CharMatcher WHITE_SPACE = CharMatcher.anyOf(" \t\r\n").precomputed();

  /** Empty if it is none, or names a tag twice. Tags without a text between two semicolons pass. */
  static Optional<DkimTagList> parse(String text) {
    Map<String, String> values = new HashMap<>();
    for (String tag : text.split(";", -1)) {
      int equals = tag.indexOf('=');
      String name = tag.substring(0, Math.max(equals, 0)).strip();
      if (equals < 0 && tag.isBlank()) {
        continue;
      }
      if (name.isEmpty() || values.put(name, tag.substring(equals + 1).strip()) != null) {
        return Optional.empty();
      }
    }
    return Optional.of(new DkimTagList(values));
  }

  Optional<String> get(String name) {
    return Optional.ofNullable(values.get(name));
  }

  /** A value, or what a list without the tag means. */
  String get(String name, String otherwise) {
    return values.getOrDefault(name, otherwise);
  }

  /** A value in which white space means nothing, such as Base64 in lines. */
  String compact(String name) {
    return WHITE_SPACE.removeFrom(get(name, ""));
  }

  /** A value in which letters beyond ASCII are UTF-8 (RFC 8616 5), read as octets so far. */
  String utf8(String name) {
    return new String(DkimHeaderField.octets(get(name, "")), StandardCharsets.UTF_8);
  }
}
