package dev.staffetta.listen;

import dev.staffetta.wire.ConnectionFlow;
import dev.staffetta.wire.ConnectionInfo;
import dev.staffetta.wire.RunningSession;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.util.ByteString;

/** Creates the session for each connection of a service. */
public interface SessionFactory {
  /**
   * A session for one connection. Called on a stream's thread: must not block.
   *
   * @param terms what every connection has, whatever is spoken on it
   */
  Flow<ByteString, ByteString, RunningSession> session(
      ConnectionFlow terms, ConnectionInfo connection);

  /**
   * What a client is told that comes when too many are there already, with its line end: {@code
   * 421} (RFC 5321 3.8), {@code * BYE} (RFC 9051 7.1.5), {@code -ERR [SYS/TEMP]} (RFC 3206 3),
   * {@code 503} (RFC 9110 15.6.4).
   */
  ByteString tooManyConnections();
}
