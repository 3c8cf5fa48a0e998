package dev.staffetta.managesieve;

import org.apache.pekko.util.ByteString;

/** One unit of client input, as produced by the framer. */
sealed interface ManageSieveFrame {
  /**
   * A whole command, or what answers a challenge.
   *
   * @param bytes without the last line end; each literal follows its announcement and CRLF
   */
  record Complete(ByteString bytes) implements ManageSieveFrame {}

  /** A command that was longer than it may be; all of it was dropped. */
  record TooLong() implements ManageSieveFrame {}

  /** The same with a literal so large that its end is not waited for. */
  record OversizedLiteral() implements ManageSieveFrame {}
}
