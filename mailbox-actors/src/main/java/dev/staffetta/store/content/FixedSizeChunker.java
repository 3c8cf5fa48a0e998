package dev.staffetta.store.content;

import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.FlowShape;
import org.apache.pekko.stream.Inlet;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.stage.AbstractInHandler;
import org.apache.pekko.stream.stage.AbstractOutHandler;
import org.apache.pekko.stream.stage.GraphStage;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.apache.pekko.util.ByteString;

/** Regroups byte strings of any size into chunks of a fixed size; the last may be shorter. */
final class FixedSizeChunker extends GraphStage<FlowShape<ByteString, ByteString>> {
  private final int chunkSizeInBytes;
  private final Inlet<ByteString> in = Inlet.create("Rechunk.in");
  private final Outlet<ByteString> out = Outlet.create("Rechunk.out");

  FixedSizeChunker(int chunkSizeInBytes) {
    this.chunkSizeInBytes = chunkSizeInBytes;
  }

  @Override
  public FlowShape<ByteString, ByteString> shape() {
    return FlowShape.of(in, out);
  }

  @Override
  public GraphStageLogic createLogic(Attributes inheritedAttributes) {
    return new GraphStageLogic(shape()) {
      private ByteString buffer = ByteString.emptyByteString();

      {
        setHandler(
            in,
            new AbstractInHandler() {
              @Override
              public void onPush() {
                buffer = buffer.concat(grab(in));
                pushOrPull();
              }

              @Override
              public void onUpstreamFinish() {
                if (buffer.isEmpty()) {
                  completeStage();
                } else if (isAvailable(out)) {
                  pushOrPull();
                }
              }
            });
        setHandler(
            out,
            new AbstractOutHandler() {
              @Override
              public void onPull() {
                pushOrPull();
              }
            });
      }

      private void pushOrPull() {
        if (buffer.size() >= chunkSizeInBytes || isClosed(in)) {
          push(out, buffer.take(chunkSizeInBytes).compact());
          buffer = buffer.drop(chunkSizeInBytes);
          if (buffer.isEmpty() && isClosed(in)) {
            completeStage();
          }
        } else {
          pull(in);
        }
      }
    };
  }
}
