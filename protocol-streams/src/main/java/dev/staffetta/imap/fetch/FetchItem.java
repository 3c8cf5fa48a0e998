package dev.staffetta.imap.fetch;

import java.util.List;
import java.util.Optional;

/** One data item of a FETCH command (RFC 9051 6.4.5, RFC 3501 6.4.5). */
public sealed interface FetchItem {
  /** Whether fetching this item sets \Seen (RFC 9051 6.4.5, BODY[section]). */
  boolean setsSeen();

  /** Whether the item's value comes from the mailbox's message table alone, without the content. */
  boolean isFromTable();

  /** Selects the message bytes that the item returns; empty if it returns only metadata. */
  Optional<FetchContentSelector> contentSelector();

  /** The items that have no parameters. */
  enum Attribute implements FetchItem {
    FLAGS("FLAGS", true, false),
    UID("UID", true, false),
    INTERNALDATE("INTERNALDATE", true, false),
    RFC822_SIZE("RFC822.SIZE", true, false),
    /** RFC 7162 3.1.4.2. */
    MODSEQ("MODSEQ", true, false),
    /** RFC 8474 5.1. */
    EMAILID("EMAILID", true, false),
    /** RFC 8474 5.2. */
    THREADID("THREADID", false, false),
    /** RFC 8514 4.2. */
    SAVEDATE("SAVEDATE", true, false),
    /** RFC 8970 3.1. */
    PREVIEW("PREVIEW", false, false),
    ENVELOPE("ENVELOPE", false, false),
    /** The structure without extension data. */
    BODY("BODY", false, false),
    BODYSTRUCTURE("BODYSTRUCTURE", false, false),
    /** RFC 3501 6.4.5: BODY[] under another name. */
    RFC822("RFC822", false, true),
    /** RFC 3501 6.4.5: BODY.PEEK[HEADER] under another name. */
    RFC822_HEADER("RFC822.HEADER", false, false),
    /** RFC 3501 6.4.5: BODY[TEXT] under another name. */
    RFC822_TEXT("RFC822.TEXT", false, true);

    private final String name;
    private final boolean fromTable;
    private final boolean setsSeen;

    Attribute(String name, boolean fromTable, boolean setsSeen) {
      this.name = name;
      this.fromTable = fromTable;
      this.setsSeen = setsSeen;
    }

    @Override
    public boolean setsSeen() {
      return setsSeen;
    }

    @Override
    public boolean isFromTable() {
      return fromTable;
    }

    @Override
    public Optional<FetchContentSelector> contentSelector() {
      return switch (this) {
        case PREVIEW -> Optional.of(new PreviewSelector());
        case RFC822 -> SectionSelector.ofMessage(MessageSection.Specifier.ALL);
        case RFC822_HEADER -> SectionSelector.ofMessage(MessageSection.Specifier.HEADER);
        case RFC822_TEXT -> SectionSelector.ofMessage(MessageSection.Specifier.TEXT);
        default -> Optional.empty();
      };
    }

    /** The item's name in commands and responses. */
    @Override
    public String toString() {
      return name;
    }
  }

  /**
   * {@code BODY[section]<partial>} and {@code BODY.PEEK[section]<partial>}.
   *
   * @param peek do not set \Seen
   */
  record BodySection(MessageSection section, Optional<Partial> partial, boolean peek)
      implements FetchItem {
    @Override
    public boolean setsSeen() {
      return !peek;
    }

    @Override
    public boolean isFromTable() {
      return false;
    }

    @Override
    public Optional<FetchContentSelector> contentSelector() {
      return Optional.of(new SectionSelector(section, partial, FetchDataFormat.TEXT));
    }

    /** The item's label in a response (RFC 9051 9, msg-att-static). */
    @Override
    public String toString() {
      return "BODY[" + section + "]" + origin(partial);
    }
  }

  /**
   * {@code BINARY[part]<partial>} and {@code BINARY.PEEK[part]<partial>}: a part's content with its
   * transfer encoding decoded (RFC 9051 6.4.5, RFC 3516 4.2).
   *
   * @param part the part numbers, each from 1; empty for the whole message, unchanged
   * @param partial a range of the decoded content
   * @param peek do not set \Seen
   */
  record Binary(List<Integer> part, Optional<Partial> partial, boolean peek) implements FetchItem {
    public Binary {
      part = List.copyOf(part);
    }

    @Override
    public boolean setsSeen() {
      return !peek;
    }

    @Override
    public boolean isFromTable() {
      return false;
    }

    @Override
    public Optional<FetchContentSelector> contentSelector() {
      return SectionSelector.decoded(part, partial, FetchDataFormat.BINARY);
    }

    /** The item's label in a response (RFC 9051 7.5.2). */
    @Override
    public String toString() {
      return "BINARY["
          + MessageSection.of(part, MessageSection.Specifier.ALL)
          + "]"
          + origin(partial);
    }
  }

  /**
   * {@code BINARY.SIZE[part]}: the number of octets that {@link Binary} returns (RFC 9051 6.4.5).
   *
   * @param part the part numbers, each from 1; empty for the whole message, unchanged
   */
  record BinarySize(List<Integer> part) implements FetchItem {
    public BinarySize {
      part = List.copyOf(part);
    }

    @Override
    public boolean setsSeen() {
      return false;
    }

    @Override
    public boolean isFromTable() {
      return false;
    }

    @Override
    public Optional<FetchContentSelector> contentSelector() {
      return SectionSelector.decoded(part, Optional.empty(), FetchDataFormat.SIZE);
    }

    @Override
    public String toString() {
      return "BINARY.SIZE[" + MessageSection.of(part, MessageSection.Specifier.ALL) + "]";
    }
  }

  private static String origin(Optional<Partial> partial) {
    return partial.map(p -> "<" + p.offset() + ">").orElse("");
  }

  /**
   * A byte range of a section.
   *
   * @param offset zero-based
   * @param length in octets, at least 1 (RFC 9051 9, partial); the range is truncated at the
   *     section's end
   */
  record Partial(long offset, long length) {
    public Partial {
      if (offset < 0 || length < 0) {
        throw new IllegalArgumentException("partial <" + offset + "." + length + ">");
      }
    }
  }
}
