package dev.staffetta.listen;

import dev.staffetta.wire.ConnectionFlow;
import dev.staffetta.wire.ConnectionInfo;
import dev.staffetta.wire.RunningSession;
import dev.staffetta.wire.SessionProtocol;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.util.ByteString;

/** Creates the protocol for each connection of a service whose protocol we implement ourselves. */
public interface ProtocolFactory extends SessionFactory {
  /** Creates the protocol for one connection. Called on a stream's thread, so it must not block. */
  SessionProtocol<?, ?, ?, ?, ?> open(ConnectionInfo connection);

  @Override
  default Flow<ByteString, ByteString, RunningSession> session(
      ConnectionFlow flow, ConnectionInfo connection) {
    return flow.session(connection, open(connection));
  }
}
