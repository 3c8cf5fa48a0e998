package dev.staffetta.store.link;

import org.apache.ratis.thirdparty.io.netty.channel.ChannelPipeline;
import org.apache.ratis.thirdparty.io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import org.apache.ratis.thirdparty.io.netty.handler.flush.FlushConsolidationHandler;

/** The channel pipeline setup shared by both ends of a link. */
final class LinkPipeline {
  /** The largest frame is a 32 MB reply to a read of many keys; a batch of log entries has 1 MB. */
  private static final int MAX_FRAME_BYTES = 33 << 20;

  private static final int MAX_CONSOLIDATED_FLUSHES = 64;

  private LinkPipeline() {}

  static void addFrames(ChannelPipeline pipeline) {
    // Frames that several partitions send at the same moment go out in one write.
    pipeline.addLast(new FlushConsolidationHandler(MAX_CONSOLIDATED_FLUSHES, true));
    pipeline.addLast(
        new LengthFieldBasedFrameDecoder(
            MAX_FRAME_BYTES, 0, LinkFrame.LENGTH_BYTES, 0, LinkFrame.LENGTH_BYTES));
  }
}
