package dev.staffetta.imap.fetch;

import java.util.List;
import java.util.stream.Collectors;

/**
 * The bytes of a message that BODY[section] selects (RFC 9051 6.4.5.1).
 *
 * @param part part numbers, each from 1; empty for the message itself
 * @param text which portion of that part is selected
 * @param fields field names as the client wrote them; only for {@code HEADER.FIELDS} and {@code
 *     HEADER.FIELDS.NOT}, which have at least one
 */
public record MessageSection(List<Integer> part, Specifier text, List<String> fields) {
  /** Selects a portion of a message or part. */
  public enum Specifier {
    /** The whole message, or the whole body of a part. */
    ALL(""),
    HEADER("HEADER"),
    HEADER_FIELDS("HEADER.FIELDS"),
    HEADER_FIELDS_NOT("HEADER.FIELDS.NOT"),
    TEXT("TEXT"),
    /** The part's own header; only with part numbers. */
    MIME("MIME");

    private final String name;

    Specifier(String name) {
      this.name = name;
    }

    /** The specifier's name in commands. */
    @Override
    public String toString() {
      return name;
    }

    /** Whether this selects a message's header or some of its fields. */
    boolean isHeader() {
      return this == HEADER || hasFields();
    }

    boolean hasFields() {
      return this == HEADER_FIELDS || this == HEADER_FIELDS_NOT;
    }
  }

  public MessageSection {
    part = List.copyOf(part);
    fields = List.copyOf(fields);
    if (text == Specifier.MIME && part.isEmpty()) {
      throw new IllegalArgumentException("MIME applies to a body part; use HEADER for a message");
    }
    if (text.hasFields() == fields.isEmpty()) {
      throw new IllegalArgumentException("section " + text + " with field names " + fields);
    }
    if (part.stream().anyMatch(number -> number < 1)) {
      throw new IllegalArgumentException("part numbers start at 1: " + part);
    }
  }

  /** A section without field names. */
  public static MessageSection of(List<Integer> part, Specifier text) {
    return new MessageSection(part, text, List.of());
  }

  /** The whole message. */
  public static MessageSection whole() {
    return of(List.of(), Specifier.ALL);
  }

  /**
   * Formats the section as in RFC 9051 9, without the brackets; field names that are not atoms are
   * quoted.
   */
  @Override
  public String toString() {
    String path = part.stream().map(String::valueOf).collect(Collectors.joining("."));
    String dot = path.isEmpty() || text == Specifier.ALL ? "" : ".";
    String names =
        fields.isEmpty()
            ? ""
            : fields.stream()
                .map(MessageSection::astring)
                .collect(Collectors.joining(" ", " (", ")"));
    return path + dot + text + names;
  }

  private static String astring(String field) {
    boolean atom =
        !field.isEmpty()
            && field.chars().allMatch(c -> c > ' ' && c < 0x7f && "(){%*\"\\".indexOf(c) < 0);
    if (atom) {
      return field;
    }
    // No header field has such a name (RFC 5322 2.2); characters that a quoted string cannot hold
    // become "?".
    StringBuilder quoted = new StringBuilder("\"");
    field
        .chars()
        .forEach(
            c -> {
              if (c == '"' || c == '\\') {
                quoted.append('\\');
              }
              quoted.append(c >= ' ' && c < 0x7f ? (char) c : '?');
            });
    return quoted.append('"').toString();
  }
}
