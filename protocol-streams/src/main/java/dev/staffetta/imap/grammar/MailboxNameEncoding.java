package dev.staffetta.imap.grammar;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** The encoding of mailbox names on the wire. */
public enum MailboxNameEncoding {
  /** The encoding of IMAP4rev1 (RFC 3501 5.1.3). */
  MODIFIED_UTF7("modified UTF-7") {
    @Override
    Optional<String> decode(byte[] wire) {
      return ModifiedUtf7.decodeTyped(wire);
    }

    @Override
    public String encode(String name) {
      return ModifiedUtf7.encode(name);
    }
  },
  /** The encoding of IMAP4rev2 (RFC 9051 5.1). */
  UTF8("UTF-8 without control characters") {
    @Override
    Optional<String> decode(byte[] wire) {
      try {
        String name = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(wire)).toString();
        // Control characters are rejected as in modified UTF-7, whose clients must be able to see
        // every name.
        return name.chars().anyMatch(c -> c < ' ' || c == 0x7f)
            ? Optional.empty()
            : Optional.of(name);
      } catch (CharacterCodingException e) {
        return Optional.empty();
      }
    }

    @Override
    public String encode(String name) {
      return new String(name.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
    }
  };

  private final String description;

  MailboxNameEncoding(String description) {
    this.description = description;
  }

  /** Decodes a name from the wire into Unicode; empty if it is not validly encoded. */
  abstract Optional<String> decode(byte[] wire);

  /** Encodes a Unicode name for the wire, one char per octet. */
  public abstract String encode(String name);

  /** A human-readable name for error messages. */
  @Override
  public String toString() {
    return description;
  }
}
