package dev.staffetta.smtp.framing;

import org.apache.pekko.util.ByteString;

/** One unit of client input, as produced by the framer. */
public sealed interface SmtpFrame {

  /**
   * A command line, or a client's response in an authentication exchange.
   *
   * @param text without its CRLF; holds neither CR nor LF
   */
  record Line(ByteString text) implements SmtpFrame {}

  /** An invalid line, reported as soon as it is detected; the rest of it is skipped. */
  record BadLine(Reason fault) implements SmtpFrame {
    /** Why a line is invalid. */
    public enum Reason {
      /** The line exceeds the length limit. */
      TOO_LONG,
      /** Holds a CR or LF that is not part of a CRLF (RFC 5321 2.3.8). */
      BARE_CR_OR_LF
    }
  }

  /**
   * A chunk of message content.
   *
   * @param octets from 1 to {@link SmtpFramer#MAX_CHUNK} octets, with dot-stuffing removed (RFC
   *     5321 4.5.2)
   */
  record Chunk(ByteString octets) implements SmtpFrame {}

  /** Signals that a chunk of a message that will be rejected was discarded. */
  record Dropped() implements SmtpFrame {}

  /**
   * The end of DATA or of one BDAT's octets; lines follow.
   *
   * @param clean whether every CR and LF so far was part of a CRLF
   */
  record End(boolean clean) implements SmtpFrame {}
}
