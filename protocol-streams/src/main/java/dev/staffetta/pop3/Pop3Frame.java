package dev.staffetta.pop3;

import org.apache.pekko.util.ByteString;

/** One unit of client input, as produced by the framer. */
sealed interface Pop3Frame {
  /**
   * One line, without the CRLF or LF that ended it.
   *
   * @param bytes a compact copy, which retains no other input
   */
  record Line(ByteString bytes) implements Pop3Frame {
    /** Omits the text, which may be a password and must not be logged. */
    @Override
    public String toString() {
      return "Line[" + bytes.size() + " octets]";
    }
  }

  /** A line over the limit; its rest is dropped. */
  record TooLong() implements Pop3Frame {}
}
