package dev.staffetta.wire;

import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/** An output of a session to its connection, processed strictly in order. */
public sealed interface SessionOutput {
  /** Bytes for the client. */
  record Bytes(ByteString bytes) implements SessionOutput {}

  /**
   * Bytes for the client that are made as fast as it takes them. If it fails the connection is
   * closed.
   */
  record Streamed(Source<ByteString, NotUsed> bytes) implements SessionOutput {}

  /** For the framer: how the next input is to be cut. */
  record SetMode(Framer.Mode mode) implements SessionOutput {}

  /** From here on TLS: what was received in plain text and not yet taken is dropped. */
  record StartTls() implements SessionOutput {}

  /**
   * From here on both ways are compressed, or no more. The client says nothing until it knows that
   * they are; what it says after the command that ends it is plain already.
   */
  record Compress(boolean isOn) implements SessionOutput {}

  /** No more: closes the connection once all before it is sent. */
  record Close() implements SessionOutput {}
}
