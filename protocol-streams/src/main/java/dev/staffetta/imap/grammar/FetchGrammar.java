package dev.staffetta.imap.grammar;

import dev.staffetta.imap.fetch.FetchItem;
import dev.staffetta.imap.fetch.FetchItem.Attribute;
import dev.staffetta.imap.fetch.Section;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Parses the data items of a FETCH: {@code ALL}, {@code (FLAGS BODY.PEEK[1.2]<0.100>)} (RFC 3501
 * 6.4.5, 9).
 */
final class FetchGrammar {
  private static final List<FetchItem> FAST =
      List.of(Attribute.FLAGS, Attribute.INTERNALDATE, Attribute.RFC822_SIZE);
  private static final Map<String, List<FetchItem>> MACROS =
      Map.of(
          "FAST", FAST,
          "ALL", with(FAST, Attribute.ENVELOPE),
          "FULL", with(with(FAST, Attribute.ENVELOPE), Attribute.BODY));

  private FetchGrammar() {}

  /** The items, each once, in the order in which they were named. */
  static List<FetchItem> items(ImapReader reader) throws SyntaxException {
    if (!reader.take('(')) {
      return itemOrMacro(reader);
    }
    // The grammar has no macros in parentheses; some clients put them there.
    Set<FetchItem> items = new LinkedHashSet<>();
    do {
      items.addAll(itemOrMacro(reader));
    } while (reader.take(' '));
    reader.expect(')');
    return List.copyOf(items);
  }

  private static List<FetchItem> itemOrMacro(ImapReader reader) throws SyntaxException {
    int start = reader.place();
    List<FetchItem> macro = MACROS.get(reader.keyword());
    if (macro != null) {
      return macro;
    }
    reader.back(start);
    return List.of(item(reader));
  }

  private static FetchItem item(ImapReader reader) throws SyntaxException {
    String name = reader.keyword();
    if (reader.isNext('[') && (name.equals("BODY") || name.equals("BODY.PEEK"))) {
      return bodySection(reader, name.equals("BODY.PEEK"));
    }
    if (reader.isNext('[') && (name.equals("BINARY") || name.equals("BINARY.PEEK"))) {
      return new FetchItem.Binary(part(reader), openPartial(reader), name.equals("BINARY.PEEK"));
    }
    if (reader.isNext('[') && name.equals("BINARY.SIZE")) {
      return new FetchItem.BinarySize(part(reader));
    }
    for (Attribute attribute : Attribute.values()) {
      if (attribute.toString().equals(name)) {
        if (attribute == Attribute.PREVIEW) {
          takeLazy(reader);
        }
        return attribute;
      }
    }
    throw new SyntaxException("FETCH has no item " + name);
  }

  /**
   * The modifier LAZY, if it is there (RFC 8970 4.1): only a preview that takes no time. None takes
   * more than the message's own bytes. What else stands in brackets limits the FETCH.
   */
  private static void takeLazy(ImapReader reader) throws SyntaxException {
    int start = reader.place();
    if (!reader.take(' ') || !reader.take('(') || !reader.keyword().equals("LAZY")) {
      reader.back(start);
    } else {
      reader.expect(')');
    }
  }

  private static FetchItem bodySection(ImapReader reader, boolean peek) throws SyntaxException {
    reader.expect('[');
    Section section = section(reader);
    reader.expect(']');
    return new FetchItem.BodySection(section, partial(reader), peek);
  }

  /** As BINARY may have it: other servers take one without a length for all behind the offset. */
  private static Optional<FetchItem.Partial> openPartial(ImapReader reader) throws SyntaxException {
    int start = reader.place();
    if (reader.take('<')) {
      long offset = reader.number();
      if (reader.take('>')) {
        return Optional.of(new FetchItem.Partial(offset, Long.MAX_VALUE - offset));
      }
      reader.back(start);
    }
    return partial(reader);
  }

  private static Optional<FetchItem.Partial> partial(ImapReader reader) throws SyntaxException {
    if (!reader.take('<')) {
      return Optional.empty();
    }
    long offset = reader.number();
    reader.expect('.');
    long length = reader.number();
    if (length == 0) {
      throw new SyntaxException("a partial has at least one octet (RFC 9051 9, partial)");
    }
    reader.expect('>');
    return Optional.of(new FetchItem.Partial(offset, length));
  }

  /** Part numbers alone, or none (RFC 9051 9, section-binary). */
  private static List<Integer> part(ImapReader reader) throws SyntaxException {
    List<Integer> part = new ArrayList<>();
    reader.expect('[');
    if (!reader.take(']')) {
      do {
        part.add(partNumber(reader));
      } while (reader.take('.'));
      reader.expect(']');
    }
    return part;
  }

  private static int partNumber(ImapReader reader) throws SyntaxException {
    return (int) Math.min(reader.number32(1), Integer.MAX_VALUE);
  }

  private static Section section(ImapReader reader) throws SyntaxException {
    List<Integer> part = new ArrayList<>();
    while (reader.isDigitNext()) {
      part.add(partNumber(reader));
      if (!reader.take('.')) {
        return Section.of(part, Section.Text.ALL);
      }
    }
    if (part.isEmpty() && reader.isNext(']')) {
      return Section.whole();
    }
    String name = reader.keyword();
    return switch (name) {
      case "HEADER" -> Section.of(part, Section.Text.HEADER);
      case "TEXT" -> Section.of(part, Section.Text.TEXT);
      case "HEADER.FIELDS" -> new Section(part, Section.Text.HEADER_FIELDS, fields(reader));
      case "HEADER.FIELDS.NOT" -> new Section(part, Section.Text.HEADER_FIELDS_NOT, fields(reader));
      case "MIME" -> {
        if (part.isEmpty()) {
          throw new SyntaxException("MIME is a part's: BODY[1.MIME]");
        }
        yield Section.of(part, Section.Text.MIME);
      }
      default -> throw new SyntaxException("a message has no section " + name);
    };
  }

  private static List<String> fields(ImapReader reader) throws SyntaxException {
    List<String> fields = new ArrayList<>();
    reader.space();
    reader.expect('(');
    do {
      fields.add(new String(reader.astring(), StandardCharsets.ISO_8859_1));
    } while (reader.take(' '));
    reader.expect(')');
    return fields;
  }

  private static List<FetchItem> with(List<FetchItem> items, FetchItem one) {
    List<FetchItem> result = new ArrayList<>(items);
    result.add(one);
    return List.copyOf(result);
  }
}
