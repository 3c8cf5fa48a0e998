package dev.staffetta.store.link;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.io.netty.bootstrap.Bootstrap;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBuf;
import org.apache.ratis.thirdparty.io.netty.channel.Channel;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelFuture;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInitializer;
import org.apache.ratis.thirdparty.io.netty.channel.SimpleChannelInboundHandler;
import org.apache.ratis.thirdparty.io.netty.channel.socket.SocketChannel;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One connection to one node, opened on first use and reopened after it breaks. Many requests may
 * be in flight, and replies arrive in any order.
 */
// What Netty's futures tell of a failure, the channel's end tells too.
@SuppressWarnings("FutureReturnValueIgnored")
final class PeerLink {
  private static final Logger log = LoggerFactory.getLogger(PeerLink.class);

  /** Between attempts to reach a node that cannot be reached; whoever asks meanwhile fails. */
  private static final long RECONNECT_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /**
   * How long a node that takes a connection may be silent. A system takes connections for a process
   * that hangs, and a relay for one that is gone.
   */
  private static final Duration GREETING_TIMEOUT = Duration.ofSeconds(1);

  /** Longer than an attempt to connect can take. */
  private static final long RECENT_FAILURE_NANOS = TimeUnit.SECONDS.toNanos(3);

  private static final long REPEATED_LOG_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final String address;
  private final InetSocketAddress target;
  private final Bootstrap bootstrap;
  private final PeerAddressResolver names;
  private final Optional<LinkTls> tls;
  private final AtomicLong lastCall = new AtomicLong();
  private final Map<Long, PendingRequest> pending = new ConcurrentHashMap<>();

  private Optional<Channel> channel = Optional.empty();
  private Optional<ConnectAttempt> connecting = Optional.empty();
  private long failedAtNanos;
  private long failingSinceNanos;

  private String failure = "";
  private volatile boolean isClosed;
  private long loggedAtNanos = System.nanoTime() - REPEATED_LOG_NANOS;
  private volatile long heardNanos;
  private volatile long usedNanos = System.nanoTime();

  /**
   * An attempt to connect.
   *
   * @param over none while the address is sought
   */
  private record ConnectAttempt(CompletableFuture<Channel> made, Optional<Channel> over) {
    boolean isOver(Channel channel) {
      return over.filter(channel::equals).isPresent();
    }
  }

  private record PendingRequest(
      CompletableFuture<ByteString> answer, Channel over, long sentNanos, long timeoutNanos) {}

  /**
   * To {@code host:port}.
   *
   * @param bootstrap of the event loops, without handlers
   */
  PeerLink(String address, Bootstrap bootstrap, PeerAddressResolver names, Optional<LinkTls> tls) {
    this.address = address;
    this.target = parse(address);
    this.names = names;
    this.tls = tls;
    this.bootstrap =
        bootstrap
            .clone()
            .handler(
                new ChannelInitializer<SocketChannel>() {
                  @Override
                  protected void initChannel(SocketChannel made) {
                    prepare(made);
                  }
                });
  }

  /** Of {@code host:port}, without a look at the name. */
  static InetSocketAddress parse(String address) {
    int colon = address.lastIndexOf(':');
    return InetSocketAddress.createUnresolved(
        address.substring(0, colon).replaceAll("[\\[\\]]", ""),
        Integer.parseInt(address.substring(colon + 1)));
  }

  private void prepare(SocketChannel made) {
    tls.ifPresent(
        t ->
            made.pipeline()
                .addLast(t.clientHandler(made.alloc(), target.getHostString(), target.getPort())));
    made.pipeline().addLast(new ClientHandshake());
    LinkPipeline.addFrames(made.pipeline());
    made.pipeline().addLast(new ReplyHandler());
  }

  /**
   * Asks.
   *
   * @return the answer's payload; fails with {@link PeerRefusedException}, {@link
   *     TimeoutException}, or when the node cannot be reached or the connection breaks
   */
  CompletableFuture<ByteString> ask(
      RaftRequestType question, MessageLite payload, Duration timeout) {
    usedNanos = System.nanoTime();
    CompletableFuture<Channel> open = open();
    if (open.isDone() && !open.isCompletedExceptionally()) {
      return send(open.join(), question, payload, timeout);
    }
    return open.thenCompose(over -> send(over, question, payload, timeout));
  }

  private CompletableFuture<ByteString> send(
      Channel over, RaftRequestType question, MessageLite payload, Duration timeout) {
    long call = lastCall.incrementAndGet();
    CompletableFuture<ByteString> answer = new CompletableFuture<>();
    pending.put(call, new PendingRequest(answer, over, System.nanoTime(), timeout.toNanos()));
    if (isClosed) {
      // Looked at after it was noted: so either this or close() sees the other.
      fail(call, stopping());
      return answer;
    }
    ByteBuf frame = LinkFrame.encode(over.alloc(), question.code(), call, payload);
    over.writeAndFlush(frame)
        .addListener(
            written -> {
              if (!written.isSuccess()) {
                fail(call, written.cause());
              }
            });
    return answer;
  }

  private void fail(long call, Throwable why) {
    PendingRequest asked = pending.remove(call);
    if (asked != null) {
      asked.answer.completeExceptionally(why);
    }
  }

  private synchronized CompletableFuture<Channel> open() {
    if (isClosed) {
      return CompletableFuture.failedFuture(stopping());
    }
    if (channel.isPresent()) {
      return CompletableFuture.completedFuture(channel.get());
    }
    boolean isFailing = !failure.isEmpty();
    if (connecting.isPresent() || (isFailing && isPausing())) {
      return isFailing ? unreachable() : connecting.orElseThrow().made;
    }
    CompletableFuture<Channel> made = new CompletableFuture<>();
    connecting = Optional.of(new ConnectAttempt(made, Optional.empty()));
    var unused =
        names
            .find(target.getHostString())
            .whenComplete(
                (where, unknown) -> {
                  if (unknown == null) {
                    connect(where, made);
                  } else {
                    cannotReach(attempt -> attempt.made == made, notFound(unknown));
                  }
                });
    return isFailing ? unreachable() : made;
  }

  /** Who asks a node that was not there last time does not wait to hear whether it is back. */
  private CompletableFuture<Channel> unreachable() {
    return CompletableFuture.failedFuture(new IOException(failure));
  }

  private IOException notFound(Throwable why) {
    return new IOException(
        why instanceof TimeoutException
            ? "DNS lookup of " + target.getHostString() + " timed out"
            : "the name " + target.getHostString() + " is not found",
        why);
  }

  private boolean isPausing() {
    return System.nanoTime() - failedAtNanos < RECONNECT_DELAY_NANOS;
  }

  private void connect(InetAddress where, CompletableFuture<Channel> made) {
    ChannelFuture attempt;
    try {
      attempt = bootstrap.connect(where, target.getPort());
    } catch (RejectedExecutionException e) {
      cannotReach(begun -> begun.made == made, new IOException("the node is stopping", e));
      return;
    }
    Channel over = attempt.channel();
    synchronized (this) {
      connecting = Optional.of(new ConnectAttempt(made, Optional.of(over)));
    }
    over.closeFuture().addListener(closed -> ended(over));
    attempt.addListener(
        done -> {
          if (done.isSuccess()) {
            greet(over);
          } else {
            cannotReach(begun -> begun.isOver(over), done.cause());
          }
        });
  }

  /** Through TLS the greeting is written once both sides have shown who they are. */
  private void greet(Channel over) {
    over.writeAndFlush(LinkFrame.greeting(over.alloc()))
        .addListener(
            written -> {
              if (!written.isSuccess()) {
                cannotReach(begun -> begun.isOver(over), written.cause());
                over.close();
              }
            });
  }

  private void reached(Channel over) {
    heardNanos = System.nanoTime();
    Optional<CompletableFuture<Channel>> waiting;
    boolean isWanted;
    synchronized (this) {
      waiting = endOfAttempt(begun -> begun.isOver(over));
      isWanted = waiting.isPresent() && !isClosed;
      if (isWanted) {
        channel = Optional.of(over);
        if (!failure.isEmpty()) {
          log.info("{} is reachable again", address);
        }
        failure = "";
      }
    }
    if (isWanted) {
      names.markReachable(
          target.getHostString(), ((InetSocketAddress) over.remoteAddress()).getAddress());
      waiting.ifPresent(made -> made.complete(over));
    } else {
      over.close();
      waiting.ifPresent(made -> made.completeExceptionally(stopping()));
    }
  }

  private void cannotReach(Predicate<ConnectAttempt> isMeant, Throwable why) {
    IOException told =
        new IOException(address + " cannot be reached: " + LinkFailureFormatter.describe(why), why);
    Optional<CompletableFuture<Channel>> waiting;
    synchronized (this) {
      waiting = endOfAttempt(isMeant);
      if (waiting.isPresent()) {
        if (!hasFailedRecently()) {
          failingSinceNanos = System.nanoTime();
        }
        failure = String.valueOf(told.getMessage());
        failedAtNanos = System.nanoTime();
        if (failedAtNanos - loggedAtNanos >= REPEATED_LOG_NANOS) {
          loggedAtNanos = failedAtNanos;
          log.warn("{}", failure);
        }
      }
    }
    waiting.ifPresent(made -> made.completeExceptionally(told));
  }

  /** Those who wait for this attempt, if they do still. */
  private Optional<CompletableFuture<Channel>> endOfAttempt(Predicate<ConnectAttempt> isMeant) {
    Optional<ConnectAttempt> ended = connecting.filter(isMeant);
    if (ended.isPresent()) {
      connecting = Optional.empty();
    }
    return ended.map(ConnectAttempt::made);
  }

  private void ended(Channel over) {
    Runnable unexplained =
        () ->
            cannotReach(
                begun -> begun.isOver(over),
                new IOException(
                    "it accepts connections but does not complete the node handshake: it is"
                        + " starting, is hung, or has different TLS settings"));
    try {
      // What went wrong in TLS is told only after the end.
      over.eventLoop().execute(unexplained);
    } catch (RejectedExecutionException e) {
      unexplained.run();
    }
    synchronized (this) {
      if (channel.filter(over::equals).isPresent()) {
        channel = Optional.empty();
      }
    }
    IOException why = new IOException("the connection to " + address + " is lost");
    pending.forEach(
        (call, asked) -> {
          if (asked.over.equals(over)) {
            fail(call, why);
          }
        });
  }

  /**
   * Gives up what has waited too long. A connection on which nothing was heard meanwhile is given
   * up with it: what waits to be written to it is memory.
   */
  void expireRequests(long nowNanos) {
    pending.forEach(
        (call, asked) -> {
          if (nowNanos - asked.sentNanos >= asked.timeoutNanos) {
            fail(call, new TimeoutException("no answer from " + address));
            if (heardNanos - asked.sentNanos < 0) {
              asked.over.close();
            }
          }
        });
  }

  synchronized boolean isConnected() {
    return channel.isPresent();
  }

  /**
   * Whether all attempts to connect have failed for this long. If the last one did, tries again.
   */
  synchronized boolean hasFailedFor(Duration time) {
    if (!failure.isEmpty()) {
      var unused = open();
    }
    return hasFailedRecently() && System.nanoTime() - failingSinceNanos >= time.toNanos();
  }

  private boolean hasFailedRecently() {
    return !failure.isEmpty() && System.nanoTime() - failedAtNanos < RECENT_FAILURE_NANOS;
  }

  /** Whether nothing was asked for so long, and nothing is on its way. */
  boolean isIdleSince(long nanos) {
    return usedNanos - nanos < 0 && pending.isEmpty();
  }

  /**
   * Asks nothing more. All who wait hear of it now: the event loops, which would tell them, end
   * too, and Ratis does not stop before each of its threads has its answer.
   */
  void close() {
    Optional<Channel> open;
    Optional<CompletableFuture<Channel>> waiting;
    synchronized (this) {
      isClosed = true;
      open = channel;
      waiting = endOfAttempt(any -> true);
    }
    waiting.ifPresent(made -> made.completeExceptionally(stopping()));
    pending.keySet().forEach(call -> fail(call, stopping()));
    open.ifPresent(Channel::close);
  }

  private static IOException stopping() {
    return new IOException("the node is stopping");
  }

  private final class ClientHandshake extends LinkHandshakeHandler {
    ClientHandshake() {
      super(GREETING_TIMEOUT);
    }

    @Override
    void greeted(ChannelHandlerContext context) {
      reached(context.channel());
    }

    @Override
    void refused(ChannelHandlerContext context, boolean isNode) {
      cannotReach(
          begun -> begun.isOver(context.channel()),
          new IOException(
              isNode
                  ? "it runs an incompatible version: install the same version on all nodes"
                  : "it is not a node"));
    }
  }

  private final class ReplyHandler extends SimpleChannelInboundHandler<ByteBuf> {
    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) {
      heardNanos = System.nanoTime();
      LinkFrame frame = LinkFrame.decode(bytes);
      PendingRequest asked = pending.remove(frame.call());
      if (asked == null) {
        return;
      }
      if (frame.code() == LinkFrame.ANSWER) {
        asked.answer.complete(frame.payload());
      } else {
        asked.answer.completeExceptionally(
            new PeerRefusedException(frame.payload().toStringUtf8()));
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable why) {
      log.debug("Connection to {} failed", address, why);
      // The other side's word on a certificate comes after the handshake.
      cannotReach(begun -> begun.isOver(context.channel()), why);
      context.close();
    }
  }
}
