package dev.staffetta.imap.grammar;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** The encoding of mailbox names on the wire. */
public enum MailboxNameEncoding {
  /** IMAP4rev1's (RFC 3501 5.1.3). */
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
  /** IMAP4rev2's (RFC 9051 5.1). */
  UTF8("UTF-8 without control characters") {
    @Override
    Optional<String> decode(byte[] wire) {
      try {
        String name = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(wire)).toString();
        // The other encoding has no control characters either: who uses it must see all names.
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

  /** The Unicode name of what came on the wire; empty when it is not written so. */
  abstract Optional<String> decode(byte[] wire);

  /** What goes on the wire for a Unicode name: a char an octet. */
  public abstract String encode(String name);

  /** For people. */
  @Override
  public String toString() {
    return description;
  }
}
