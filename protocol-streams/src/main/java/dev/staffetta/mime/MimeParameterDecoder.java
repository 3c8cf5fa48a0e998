package dev.staffetta.mime;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;

/** Decodes parameter values with charsets, languages and continuations (RFC 2231). */
public final class MimeParameterDecoder {
  /** What an encoded value cannot have as it is (RFC 2231 7, attribute-char). */
  private static final String NOT_PLAIN = "*'%()<>@,;:\\\"/[]?=";

  private MimeParameterDecoder() {}

  /**
   * The value of a parameter: of {@code name*} and {@code name*0}, {@code name*1} … put together
   * and decoded if the field has them, else of {@code name} as it is.
   *
   * @param name lower-case, without an asterisk
   */
  static Optional<String> decoded(List<MimeParameter> parameters, String name) {
    Map<String, String> values = new HashMap<>();
    parameters.forEach(p -> values.putIfAbsent(p.name(), p.value()));
    String whole = values.get(name + "*");
    if (whole != null) {
      Section piece = first(whole);
      return Optional.of(Charsets.decode(percentDecoded(piece.text), piece.charset));
    }
    if (values.containsKey(name + "*0") || values.containsKey(name + "*0*")) {
      return Optional.of(joined(values, name));
    }
    return Optional.ofNullable(values.get(name));
  }

  /**
   * The same parameters, those in other charsets or in pieces decoded to UTF-8 and under their
   * plain names, as IMAP4rev2's clients want them (RFC 9051 7.5.2).
   */
  public static List<MimeParameter> decoded(List<MimeParameter> parameters) {
    return whole(
        parameters,
        (values, name) ->
            decoded(parameters, name).map(text -> new MimeParameter(name, octets(text))));
  }

  /**
   * The same parameters, each that came in pieces in one, but still encoded: {@code name*0} and
   * {@code name*1} as {@code name}, or as {@code name*} if one of them is encoded (RFC 2231 3 and
   * 4.1). Clients of RFC 3501 decode such a one themselves.
   */
  public static List<MimeParameter> joined(List<MimeParameter> parameters) {
    return whole(parameters, MimeParameterDecoder::together);
  }

  /** Puts what is made of all parameters with an asterisk into the place of the first of each. */
  private static List<MimeParameter> whole(
      List<MimeParameter> parameters,
      BiFunction<Map<String, String>, String, Optional<MimeParameter>> made) {
    if (parameters.stream().noneMatch(p -> p.name().indexOf('*') > 0)) {
      return parameters;
    }
    Map<String, String> values = new HashMap<>();
    parameters.forEach(p -> values.putIfAbsent(p.name(), p.value()));
    Map<String, MimeParameter> whole = new LinkedHashMap<>();
    for (MimeParameter parameter : parameters) {
      int asterisk = parameter.name().indexOf('*');
      MimeParameter one =
          asterisk > 0
              ? made.apply(values, parameter.name().substring(0, asterisk)).orElse(parameter)
              : parameter;
      if (asterisk > 0) {
        whole.put(one.name(), one);
      } else {
        whole.putIfAbsent(one.name(), one);
      }
    }
    return List.copyOf(whole.values());
  }

  /** The pieces of a value, still encoded if one of them is. */
  private static Optional<MimeParameter> together(Map<String, String> values, String name) {
    List<String> pieces = new ArrayList<>();
    boolean isEncoded = false;
    String next = name + "*0";
    while (values.containsKey(next) || values.containsKey(next + "*")) {
      isEncoded |= values.containsKey(next + "*");
      pieces.add(next);
      next = name + "*" + pieces.size();
    }
    if (pieces.isEmpty()) {
      return Optional.empty();
    }
    StringBuilder text = new StringBuilder();
    if (isEncoded && !values.containsKey(name + "*0*")) {
      // Neither charset nor language, whose places are at the start.
      text.append("''");
    }
    for (String piece : pieces) {
      String encoded = values.get(piece + "*");
      if (encoded != null) {
        text.append(encoded);
      } else {
        text.append(isEncoded ? percentEncoded(values.get(piece)) : values.get(piece));
      }
    }
    return Optional.of(new MimeParameter(isEncoded ? name + "*" : name, text.toString()));
  }

  /** One char an octet, as all text of a message is kept. */
  private static String octets(String text) {
    return new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
  }

  /** A value without its charset and language. */
  private record Section(String charset, String text) {}

  /** Splits {@code charset'language'text}; a text without quotes has no charset. */
  private static Section first(String value) {
    int charset = value.indexOf('\'');
    int language = charset < 0 ? -1 : value.indexOf('\'', charset + 1);
    return language < 0
        ? new Section("", value)
        : new Section(value.substring(0, charset), value.substring(language + 1));
  }

  private static String joined(Map<String, String> values, String name) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    String charset = "";
    for (int i = 0; ; i++) {
      String plain = values.get(name + "*" + i);
      String extended = values.get(name + "*" + i + "*");
      if (extended != null) {
        Section piece = i == 0 ? first(extended) : new Section(charset, extended);
        charset = piece.charset;
        bytes.writeBytes(percentDecoded(piece.text));
      } else if (plain != null) {
        bytes.writeBytes(plain.getBytes(StandardCharsets.ISO_8859_1));
      } else {
        return Charsets.decode(bytes.toByteArray(), charset);
      }
    }
  }

  private static String percentEncoded(String text) {
    StringBuilder encoded = new StringBuilder();
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c > ' ' && c < 0x7f && NOT_PLAIN.indexOf(c) < 0) {
        encoded.append(c);
      } else {
        encoded.append('%').append(HexFormat.of().withUpperCase().toHexDigits((byte) c));
      }
    }
    return encoded.toString();
  }

  private static byte[] percentDecoded(String text) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(text.length());
    int i = 0;
    while (i < text.length()) {
      int octet = text.charAt(i) == '%' ? octet(text, i + 1) : -1;
      bytes.write(octet >= 0 ? octet : text.charAt(i));
      i += octet >= 0 ? 3 : 1;
    }
    return bytes.toByteArray();
  }

  /** The value of two hexadecimal digits; -1 when they are none. */
  private static int octet(String text, int at) {
    if (at + 2 > text.length()) {
      return -1;
    }
    int high = Character.digit(text.charAt(at), 16);
    int low = Character.digit(text.charAt(at + 1), 16);
    return high < 0 || low < 0 ? -1 : high << 4 | low;
  }
}
