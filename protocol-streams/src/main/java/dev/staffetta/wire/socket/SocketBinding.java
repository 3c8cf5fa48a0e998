package dev.staffetta.wire.socket;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.net.UnknownHostException;
import java.nio.channels.SelectionKey;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A listening TCP port. */
public final class SocketBinding {

  private static final Logger LOG = LoggerFactory.getLogger(SocketBinding.class);

  /** Then those who are connected have their turn. */
  private static final int ACCEPT_BATCH_SIZE = 16;

  /** Where none can be accepted, as without a file to spare; clients wait in the backlog. */
  private static final long ACCEPT_PAUSE_MILLIS = 1000;

  private final ServerSocketChannel channel;
  private final SelectorThread watch;
  private final SelectorThread.Registration watched;
  private final int sendBufferInBytes;
  private final Supplier<SelectorThread> watches;
  private final Executor dispatcher;
  private final Consumer<TcpConnection> accepted;

  private SocketBinding(
      int sendBufferInBytes,
      Supplier<SelectorThread> watches,
      Executor dispatcher,
      Consumer<TcpConnection> accepted)
      throws IOException {
    this.channel = ServerSocketChannel.open();
    this.watch = watches.get();
    this.watched = watch.register(channel);
    this.sendBufferInBytes = sendBufferInBytes;
    this.watches = watches;
    this.dispatcher = dispatcher;
    this.accepted = accepted;
  }

  static SocketBinding open(
      InetSocketAddress address,
      int backlog,
      int sendBufferInBytes,
      Supplier<SelectorThread> watches,
      Executor dispatcher,
      Consumer<TcpConnection> accepted)
      throws IOException {
    if (address.isUnresolved()) {
      throw new UnknownHostException(address.getHostString());
    }
    SocketBinding binding = new SocketBinding(sendBufferInBytes, watches, dispatcher, accepted);
    try {
      binding.channel.bind(address, backlog);
    } catch (IOException | RuntimeException e) {
      binding.watched.close();
      throw e;
    }
    binding.await();
    return binding;
  }

  /** Where it listens, or did. */
  public InetSocketAddress address() {
    return (InetSocketAddress) channel.socket().getLocalSocketAddress();
  }

  /** Takes no more connections, and those that are open go on; completes when the port is free. */
  public CompletionStage<Void> unbind() {
    watched.close();
    return watch.whenClosedReleased();
  }

  private void await() {
    watched.once(SelectionKey.OP_ACCEPT, () -> dispatcher.execute(this::acceptSome));
  }

  private void acceptSome() {
    try {
      for (int i = 0; i < ACCEPT_BATCH_SIZE; i++) {
        SocketChannel next = channel.accept();
        if (next == null) {
          break;
        }
        serve(next, watches.get().register(next));
      }
      await();
    } catch (IOException e) {
      if (channel.isOpen()) {
        LOG.warn("Cannot accept a connection on {}: {}", address(), e.getMessage());
        CompletableFuture.delayedExecutor(ACCEPT_PAUSE_MILLIS, TimeUnit.MILLISECONDS, Runnable::run)
            .execute(this::await);
      }
    }
  }

  private void serve(SocketChannel connection, SelectorThread.Registration its) {
    try {
      connection.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
      // What is sent is gathered already; the end of an answer must not wait for the client's
      // acknowledgement of its beginning, which it may put off for 40 ms.
      connection.setOption(StandardSocketOptions.TCP_NODELAY, true);
      connection.setOption(StandardSocketOptions.SO_SNDBUF, sendBufferInBytes);
      accepted.accept(new TcpConnection(connection, its));
    } catch (IOException e) {
      LOG.debug("A client on {} disconnected immediately", address(), e);
      its.close();
    } catch (RuntimeException bug) {
      LOG.error(
          "Internal error while accepting a client on {}; closing the connection", address(), bug);
      its.close();
    }
  }
}
