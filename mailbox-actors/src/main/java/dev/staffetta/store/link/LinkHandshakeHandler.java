package dev.staffetta.store.link;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBuf;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.handler.codec.ByteToMessageDecoder;

/**
 * Waits for the greeting that a node of this version sends first. Closes the connection if it does
 * not arrive in time or something else does.
 */
// Netty reports the result of a close to the channel's other handlers.
@SuppressWarnings("FutureReturnValueIgnored")
abstract class LinkHandshakeHandler extends ByteToMessageDecoder {
  private final Duration timeout;
  private Optional<Future<?>> timeoutTask = Optional.empty();

  /**
   * Creates the handler for one connection.
   *
   * @param timeout how long the peer may take to send its greeting
   */
  LinkHandshakeHandler(Duration timeout) {
    this.timeout = timeout;
  }

  /** Called after the peer's greeting has arrived, and this handler has left the pipeline. */
  abstract void greeted(ChannelHandlerContext context);

  /**
   * Called when the peer sends something other than the greeting.
   *
   * @param isNode whether the peer is a node of another version
   */
  abstract void refused(ChannelHandlerContext context, boolean isNode);

  /** Called when the greeting has not arrived in time. Closes the connection. */
  void timedOut(ChannelHandlerContext context) {
    context.close();
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    timeoutTask =
        Optional.of(
            context
                .executor()
                .schedule(() -> timedOut(context), timeout.toMillis(), TimeUnit.MILLISECONDS));
  }

  @Override
  protected void handlerRemoved0(ChannelHandlerContext context) {
    timeoutTask.ifPresent(task -> task.cancel(false));
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
    int comparableBytes = Math.min(in.readableBytes(), LinkFrame.GREETING.length);
    for (int i = 0; i < comparableBytes; i++) {
      if (in.getByte(in.readerIndex() + i) != LinkFrame.GREETING[i]) {
        in.skipBytes(in.readableBytes());
        refused(context, i >= LinkFrame.NAME_BYTES);
        context.close();
        return;
      }
    }
    if (comparableBytes == LinkFrame.GREETING.length) {
      in.skipBytes(comparableBytes);
      context.pipeline().remove(this);
      greeted(context);
    }
  }
}
