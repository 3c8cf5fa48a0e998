package dev.staffetta.wire.socket;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.net.StandardSocketOptions;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;

/**
 * Manages the TCP connections of an actor system, and closes them all when it terminates.
 * Thread-safe.
 */
public final class TcpSockets implements Extension {

  /** A watch only reads; what is read takes several times as long to understand. */
  private static final int PROCESSORS_PER_SELECTOR = 4;

  private static final AbstractExtensionId<TcpSockets> ID =
      new AbstractExtensionId<>() {
        @Override
        public TcpSockets createExtension(ExtendedActorSystem system) {
          return new TcpSockets(system);
        }
      };

  private final Executor dispatcher;
  private final List<SelectorThread> watches;
  private final AtomicInteger turn = new AtomicInteger();

  private TcpSockets(ExtendedActorSystem system) {
    int count = Math.max(1, Runtime.getRuntime().availableProcessors() / PROCESSORS_PER_SELECTOR);
    this.dispatcher = system.dispatcher();
    this.watches =
        IntStream.rangeClosed(1, count)
            .mapToObj(number -> SelectorThread.start(system.name() + "-sockets-" + number))
            .toList();
    Runnable closeAll = () -> watches.forEach(SelectorThread::close);
    system.registerOnTermination(closeAll);
  }

  /** Those of this system. */
  public static TcpSockets of(ClassicActorSystemProvider system) {
    return ID.get(system);
  }

  /**
   * Listens.
   *
   * @param backlog connections that the operating system holds until they are accepted
   * @param sendBufferInBytes of the operating system, a connection
   * @param accepted is given each connection, one after the other on the actors' threads, and must
   *     run its flow
   * @throws IOException when the address cannot be had
   */
  public SocketBinding listen(
      InetSocketAddress address,
      int backlog,
      int sendBufferInBytes,
      Consumer<TcpConnection> accepted)
      throws IOException {
    return SocketBinding.open(
        address, backlog, sendBufferInBytes, this::nextWatch, dispatcher, accepted);
  }

  /**
   * Connects.
   *
   * @param source the own address; empty: any
   * @return on the actors' threads, a connection whose flow must be run; fails with an {@link
   *     IOException} where there is none in time
   */
  public CompletionStage<TcpConnection> connect(
      InetSocketAddress remote, Optional<InetSocketAddress> source, Duration timeout) {
    CompletableFuture<TcpConnection> connected = new CompletableFuture<>();
    try {
      SocketChannel channel = SocketChannel.open();
      SelectorThread.Registration watched = nextWatch().register(channel);
      var unused =
          connected.whenComplete((socket, failure) -> closeIfFailed(watched, failure != null));
      channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
      if (source.isPresent()) {
        channel.bind(source.get());
      }
      channel.connect(remote);
      finishConnecting(channel, watched, connected);
    } catch (IOException | RuntimeException e) {
      connected.completeExceptionally(e);
    }
    CompletableFuture<Void> inTime = connected.handle((socket, failure) -> null);
    var unused =
        inTime
            .orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS)
            .exceptionally(late -> tooLate(connected));
    return connected.thenApplyAsync(socket -> socket, dispatcher);
  }

  private static void closeIfFailed(SelectorThread.Registration watched, boolean hasFailed) {
    if (hasFailed) {
      watched.close();
    }
  }

  private static void finishConnecting(
      SocketChannel channel,
      SelectorThread.Registration watched,
      CompletableFuture<TcpConnection> connected) {
    try {
      if (channel.finishConnect()) {
        connected.complete(new TcpConnection(channel, watched));
      } else {
        watched.once(SelectionKey.OP_CONNECT, () -> finishConnecting(channel, watched, connected));
      }
    } catch (IOException e) {
      connected.completeExceptionally(e);
    }
  }

  private static Void tooLate(CompletableFuture<TcpConnection> connected) {
    connected.completeExceptionally(new SocketTimeoutException("connection timed out"));
    return null;
  }

  private SelectorThread nextWatch() {
    return watches.get(Math.floorMod(turn.getAndIncrement(), watches.size()));
  }
}
