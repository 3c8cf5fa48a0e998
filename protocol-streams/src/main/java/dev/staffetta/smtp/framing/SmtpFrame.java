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

  /** A line that cannot be taken, told as soon as that is clear; its rest is skipped. */
  record BadLine(Reason fault) implements SmtpFrame {
    /** What is wrong with it. */
    public enum Reason {
      /** Longer than any line may be. */
      TOO_LONG,
      /** Holds a CR or LF that is not part of a CRLF (RFC 5321 2.3.8). */
      BARE_CR_OR_LF
    }
  }

  /**
   * A stretch of a message.
   *
   * @param octets at most {@link SmtpFramer#MAX_CHUNK}, never none; without the dots that were put
   *     in (RFC 5321 4.5.2)
   */
  record Chunk(ByteString octets) implements SmtpFrame {}

  /** A stretch of a message that will not be taken went by and was not kept. */
  record Dropped() implements SmtpFrame {}

  /**
   * The end of DATA or of one BDAT's octets; lines follow.
   *
   * @param clean whether every CR and LF so far was part of a CRLF
   */
  record End(boolean clean) implements SmtpFrame {}
}
