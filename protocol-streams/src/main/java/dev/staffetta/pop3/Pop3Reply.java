package dev.staffetta.pop3;

import dev.staffetta.model.AccountId;
import dev.staffetta.model.Message;
import dev.staffetta.model.Refusal;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.apache.pekko.util.ByteString;

/** An output of the session: a response to the client, or an action on the connection. */
sealed interface Pop3Reply {
  /** Calls the visitor's method for this reply. */
  <T> T accept(Visitor<T> visitor);

  /** {@code +OK text}. */
  record Ok(String text) implements Pop3Reply {
    @Override
    public <T> T accept(Visitor<T> visitor) {
      return visitor.ok(this);
    }
  }

  /** {@code -ERR [code] text}. */
  record Err(Optional<Pop3ResponseCode> code, String text) implements Pop3Reply {
    /** The error sent for a message that cannot be read. */
    static Err unreadable(Refusal.Code code) {
      return code == Refusal.Code.NONEXISTENT
          ? new Err(Optional.empty(), "the message was deleted by another session")
          : new Err(
              Optional.of(Pop3ResponseCode.SYS_TEMP), "the message is temporarily unavailable");
    }

    @Override
    public <T> T accept(Visitor<T> visitor) {
      return visitor.err(this);
    }
  }

  /** {@code + challenge}: asks for the client's SASL response (RFC 5034 4). */
  record Challenge(String base64) implements Pop3Reply {
    @Override
    public <T> T accept(Visitor<T> visitor) {
      return visitor.challenge(this);
    }
  }

  /** A short multi-line response. */
  record Lines(String text, List<String> lines) implements Pop3Reply {
    public Lines {
      lines = List.copyOf(lines);
    }

    @Override
    public <T> T accept(Visitor<T> visitor) {
      return visitor.lines(this);
    }
  }

  /** A scan listing for every message (RFC 1939 5, LIST). */
  record ScanListings(Maildrop maildrop) implements Pop3Reply {
    @Override
    public <T> T accept(Visitor<T> visitor) {
      return visitor.scanListings(this);
    }
  }

  /** A unique-id listing for every message (RFC 1939 7, UIDL). */
  record UniqueIdListings(Maildrop maildrop) implements Pop3Reply {
    @Override
    public <T> T accept(Visitor<T> visitor) {
      return visitor.uniqueIdListings(this);
    }
  }

  /**
   * A message that is streamed from the store.
   *
   * @param bodyLines the number of lines after the header; empty for the whole message
   */
  record Content(AccountId account, Message message, OptionalInt bodyLines) implements Pop3Reply {
    @Override
    public <T> T accept(Visitor<T> visitor) {
      return visitor.content(this);
    }
  }

  /** A whole message that is already in memory. */
  record SmallContent(ByteString message) implements Pop3Reply {
    @Override
    public <T> T accept(Visitor<T> visitor) {
      return visitor.smallContent(this);
    }
  }

  /** Starts TLS on the connection. */
  record StartTls() implements Pop3Reply {
    @Override
    public <T> T accept(Visitor<T> visitor) {
      return visitor.startTls(this);
    }
  }

  /** Closes the connection. */
  record Close() implements Pop3Reply {
    @Override
    public <T> T accept(Visitor<T> visitor) {
      return visitor.close(this);
    }
  }

  /** A visitor with one method for each reply. */
  interface Visitor<T> {
    T ok(Ok ok);

    T err(Err err);

    T challenge(Challenge challenge);

    T lines(Lines lines);

    T scanListings(ScanListings listings);

    T uniqueIdListings(UniqueIdListings listings);

    T content(Content content);

    T smallContent(SmallContent content);

    T startTls(StartTls startTls);

    T close(Close close);
  }
}
