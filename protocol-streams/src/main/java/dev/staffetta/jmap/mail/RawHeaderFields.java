package dev.staffetta.jmap.mail;

import dev.staffetta.authentication.SenderVerdict;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * The fields of a header in their original order and raw form (RFC 8621 4.1.3).
 *
 * @param isWhole whether the header was not too long to be read to its end
 */
record RawHeaderFields(List<Field> fields, boolean isWhole) {
  /** What is read of a header; no program writes so much. */
  static final int MAX_HEADER_BYTES = 1024 * 1024;

  /**
   * One field.
   *
   * @param name as it is written
   * @param octets behind the colon, a char each, without the last line end
   */
  record Field(String name, String octets) {}

  RawHeaderFields {
    fields = List.copyOf(fields);
  }

  /** Reads a header with the empty line that ends it, if there is one. */
  static RawHeaderFields of(byte[] header) {
    String text = new String(header, StandardCharsets.ISO_8859_1);
    List<Field> fields = new ArrayList<>();
    int at = 0;
    while (at < text.length()) {
      int end = endOfField(text, at);
      int colon = at;
      while (colon < end && text.charAt(colon) != ':') {
        colon++;
      }
      if (colon > at && colon < end) {
        String name = text.substring(at, colon).stripTrailing();
        if (name.chars().allMatch(c -> c > ' ' && c < 0x7F)) {
          fields.add(new Field(name, withoutLineEnd(text.substring(colon + 1, end))));
        }
      }
      at = end;
    }
    return new RawHeaderFields(fields, header.length < MAX_HEADER_BYTES);
  }

  /** Behind the last line that belongs to the field which begins here. */
  private static int endOfField(String text, int from) {
    int end = from;
    do {
      int newline = text.indexOf('\n', end);
      end = newline < 0 ? text.length() : newline + 1;
    } while (end < text.length() && (text.charAt(end) == ' ' || text.charAt(end) == '\t'));
    return end;
  }

  private static String withoutLineEnd(String octets) {
    int end = octets.length();
    if (end > 0 && octets.charAt(end - 1) == '\n') {
      end--;
      if (end > 0 && octets.charAt(end - 1) == '\r') {
        end--;
      }
    }
    return octets.substring(0, end);
  }

  /** All fields of a name, in any case. */
  List<Field> named(String name) {
    return fields.stream().filter(field -> field.name().equalsIgnoreCase(name)).toList();
  }

  /** The fields for checks of the sender; none if truncated, as the rest could contradict them. */
  List<SenderVerdict.Field> toVerify() {
    return isWhole
        ? fields.stream().map(each -> new SenderVerdict.Field(each.name(), each.octets())).toList()
        : List.of();
  }
}
