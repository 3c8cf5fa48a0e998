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
// What Netty promises of a close is told to the channel's other handlers.
@SuppressWarnings("FutureReturnValueIgnored")
abstract class LinkHandshakeHandler extends ByteToMessageDecoder {
  private final Duration timeout;
  private Optional<Future<?>> deadline = Optional.empty();

  /**
   * Of one connection.
   *
   * @param timeout how long the other side may take
   */
  LinkHandshakeHandler(Duration timeout) {
    this.timeout = timeout;
  }

  /** The other side has greeted; this one is out of the pipeline. */
  abstract void greeted(ChannelHandlerContext context);

  /**
   * The other side says something else.
   *
   * @param isNode whether it is a node, of another version
   */
  abstract void refused(ChannelHandlerContext context, boolean isNode);

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    deadline =
        Optional.of(
            context
                .executor()
                .schedule(() -> context.close(), timeout.toMillis(), TimeUnit.MILLISECONDS));
  }

  @Override
  protected void handlerRemoved0(ChannelHandlerContext context) {
    deadline.ifPresent(waiting -> waiting.cancel(false));
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
    int known = Math.min(in.readableBytes(), LinkFrame.GREETING.length);
    for (int i = 0; i < known; i++) {
      if (in.getByte(in.readerIndex() + i) != LinkFrame.GREETING[i]) {
        in.skipBytes(in.readableBytes());
        refused(context, i >= LinkFrame.NAME_BYTES);
        context.close();
        return;
      }
    }
    if (known == LinkFrame.GREETING.length) {
      in.skipBytes(known);
      context.pipeline().remove(this);
      greeted(context);
    }
  }
}
