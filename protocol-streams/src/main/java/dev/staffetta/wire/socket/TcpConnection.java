package dev.staffetta.wire.socket;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.SocketChannel;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.util.ByteString;

/** A TCP connection that is open. */
public final class TcpConnection {

  private final InetSocketAddress local;
  private final InetSocketAddress remote;
  private final SocketStage stage;

  TcpConnection(SocketChannel channel, SelectorThread.Registration watched) throws IOException {
    this.local = (InetSocketAddress) channel.getLocalAddress();
    this.remote = (InetSocketAddress) channel.getRemoteAddress();
    this.stage = new SocketStage(channel, watched);
  }

  public InetSocketAddress local() {
    return local;
  }

  public InetSocketAddress remote() {
    return remote;
  }

  /**
   * From what is sent to what is received; to be run once.
   *
   * <p>It asks for more only when the operating system has all it was given, and reads only what is
   * asked for. Each direction ends by itself; the connection is closed when both have, and reset
   * when the stream fails. It fails with an {@link IOException} when the connection is lost.
   */
  public Flow<ByteString, ByteString, NotUsed> flow() {
    return Flow.fromGraph(stage);
  }
}
