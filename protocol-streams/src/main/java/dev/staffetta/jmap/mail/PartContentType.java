package dev.staffetta.jmap.mail;

import dev.staffetta.config.Unicode;
import dev.staffetta.mime.ContentType;
import dev.staffetta.mime.MessageParser;
import dev.staffetta.mime.MimeParameter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.apache.pekko.util.ByteString;

/**
 * The content type of a part that a client wants to create: either just the type name or a whole
 * header field (RFC 8621 4.6).
 *
 * @param name such as {@code text/plain}
 */
record PartContentType(String name, List<MimeParameter> parameters) {
  /**
   * What the {@code type} property says. RFC 8621 has no parameters there, but clients send them.
   */
  static PartContentType named(String type) {
    int semicolon = type.indexOf(';');
    if (semicolon < 0 || type.chars().anyMatch(Character::isISOControl)) {
      return new PartContentType(type, List.of());
    }
    return new PartContentType(
        type.substring(0, semicolon).strip(),
        of("Content-Type: text/plain" + type.substring(semicolon)).parameters());
  }

  /** What a field says, with its name and line end. */
  static PartContentType of(String field) {
    // A multipart is none without a boundary (RFC 2046 5.1.1), which the client need not know.
    String header = field.stripTrailing() + "; boundary=none\r\n\r\n";
    ContentType type =
        MessageParser.parse(ByteString.fromString(header, StandardCharsets.UTF_8)).body().type();
    return new PartContentType(type.type() + "/" + type.subtype(), type.parameters());
  }

  boolean isValid() {
    return isValidName(name);
  }

  static boolean isValidName(String name) {
    return name.matches("[A-Za-z0-9!#$&^_.+-]+/[A-Za-z0-9!#$&^_.+-]+");
  }

  boolean hasType(String type) {
    return Unicode.toLowerCase(name).startsWith(type + "/");
  }

  /** As a field has it, without a parameter that the server sets, and without a boundary. */
  String without(String own) {
    StringBuilder field = new StringBuilder(name);
    for (MimeParameter parameter : parameters) {
      if (!parameter.name().equals(own) && !parameter.name().equals("boundary")) {
        // What is encoded already is no quoted string (RFC 2231 7).
        field.append(
            parameter.name().indexOf('*') >= 0
                ? ";\r\n " + parameter.name() + "=" + parameter.value()
                : PartHeaderComposer.parameter(
                    parameter.name(), EmailTextConverter.decodeAsUtf8(parameter.value())));
      }
    }
    return field.toString();
  }
}
