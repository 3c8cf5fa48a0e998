package dev.staffetta.jmap.mail;

import com.fasterxml.jackson.databind.JsonNode;
import dev.staffetta.jmap.SetErrorException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/**
 * Writes the properties that a client gives for a part into the part's header (RFC 8621 4.1.4,
 * EmailBodyPart).
 */
final class PartHeaderComposer {
  private static final HexFormat HEX = HexFormat.of().withUpperCase();

  private PartHeaderComposer() {}

  /** Appends the header fields for the part's properties, except its type. */
  static void describe(JsonNode part, String path, StringBuilder to) {
    String disposition = part.path("disposition").asText("");
    String name = part.path("name").asText("");
    if (!disposition.isEmpty() || !name.isEmpty()) {
      String kind = disposition.isEmpty() ? "attachment" : disposition;
      if (!kind.matches("[A-Za-z-]+")) {
        throw SetErrorException.invalid("invalid disposition", path + "disposition");
      }
      to.append("Content-Disposition: ").append(kind);
      to.append(name.isEmpty() ? "" : parameter("filename", name)).append("\r\n");
    }
    if (part.hasNonNull("cid")) {
      to.append("Content-ID: <").append(plain(part, path, "cid")).append(">\r\n");
    }
    if (part.hasNonNull("location")) {
      to.append("Content-Location: ").append(plain(part, path, "location")).append("\r\n");
    }
    if (part.path("language").isArray() && !part.get("language").isEmpty()) {
      List<String> languages = new ArrayList<>();
      for (JsonNode language : part.get("language")) {
        if (!language.asText().matches("[A-Za-z0-9-]{1,40}")) {
          throw SetErrorException.invalid("invalid language tag", path + "language");
        }
        languages.add(language.asText());
      }
      to.append("Content-Language: ").append(String.join(", ", languages)).append("\r\n");
    }
  }

  static String plain(JsonNode part, String path, String name) {
    String text = part.get(name).asText();
    if (text.isEmpty()
        || text.chars().anyMatch(c -> c <= ' ' || c >= 0x7F || c == '<' || c == '>')) {
      throw SetErrorException.invalid("contains an invalid character", path + name);
    }
    return text;
  }

  /** Formats a parameter, encoding a non-ASCII value as in RFC 2231 4. */
  static String parameter(String name, String value) {
    String text = value.replaceAll("[\\p{Cntrl}]+", " ");
    if (text.chars().allMatch(c -> c < 0x7F)) {
      return ";\r\n " + name + "=\"" + text.replace("\\", "\\\\").replace("\"", "\\\"") + "\"";
    }
    StringBuilder encoded = new StringBuilder();
    for (byte b : text.getBytes(StandardCharsets.UTF_8)) {
      boolean isPlain = b > 0 && (Character.isLetterOrDigit(b) || b == '.' || b == '-' || b == '_');
      if (isPlain) {
        encoded.append((char) b);
      } else {
        HEX.toHexDigits(encoded.append('%'), b);
      }
    }
    return ";\r\n " + name + "*=utf-8''" + encoded;
  }
}
