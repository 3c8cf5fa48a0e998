package dev.staffetta.wire;

import java.util.Optional;
import java.util.zip.DataFormatException;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.BidiShape;
import org.apache.pekko.stream.Inlet;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.stage.AbstractInHandler;
import org.apache.pekko.stream.stage.AbstractOutHandler;
import org.apache.pekko.stream.stage.GraphStage;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.apache.pekko.util.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drives a protocol's {@link Framer}. Inbound, it turns bytes into frames; outbound, it applies the
 * instructions meant for the framer and passes the rest on. It also compresses on the network side
 * when the session requests it.
 *
 * <p>It reads from the network only when a frame is demanded and none is complete. A mode change is
 * applied as it passes through; the session demands a frame only after all its output has been
 * consumed, so no frame is produced in a stale mode.
 */
final class FramingStage<F>
    extends GraphStage<BidiShape<SessionOutput, SessionOutput, ByteString, F>> {
  private static final Logger LOG = LoggerFactory.getLogger(FramingStage.class);

  private static final int MAX_GROUPED = 4 * 1024;

  private final ConnectionInfo connection;
  private final Framer<F> framer;

  private final Inlet<SessionOutput> sessionIn = Inlet.create("FramingStage.sessionIn");
  private final Outlet<SessionOutput> networkOut = Outlet.create("FramingStage.networkOut");
  private final Inlet<ByteString> networkIn = Inlet.create("FramingStage.networkIn");
  private final Outlet<F> framesOut = Outlet.create("FramingStage.framesOut");

  /** For one connection, whose framer this stage owns from now on. */
  FramingStage(ConnectionInfo connection, Framer<F> framer) {
    this.connection = connection;
    this.framer = framer;
  }

  @Override
  public BidiShape<SessionOutput, SessionOutput, ByteString, F> shape() {
    return new BidiShape<>(sessionIn, networkOut, networkIn, framesOut);
  }

  @Override
  public GraphStageLogic createLogic(Attributes attributes) {
    return new Logic();
  }

  private final class Logic extends GraphStageLogic {
    /** Present from where the session compresses. */
    private Optional<DeflateCodec> compression = Optional.empty();

    /** Whether the end of what was compressed may be followed by the rest of its mark. */
    private boolean isMarkDue;

    /** Replies that are sent with the next one; while there are any, the network asks for more. */
    private ByteString grouped = ByteString.emptyByteString();

    /** What the session said when the network did not ask for more. */
    private Optional<SessionOutput> next = Optional.empty();

    Logic() {
      super(shape());
      setHandler(
          networkIn,
          new AbstractInHandler() {
            @Override
            public void onPush() {
              ByteString bytes = grab(networkIn);
              guarded(() -> take(bytes));
            }

            @Override
            public void onUpstreamFinish() {
              guarded(() -> {});
            }
          });
      setHandler(
          framesOut,
          new AbstractOutHandler() {
            @Override
            public void onPull() {
              guarded(() -> {});
            }

            @Override
            public void onDownstreamFinish(Throwable cause) {
              if (!isClosed(networkIn)) {
                cancel(networkIn);
              }
            }
          });
      setHandler(
          sessionIn,
          new AbstractInHandler() {
            @Override
            public void onPush() {
              SessionOutput outgoing = grab(sessionIn);
              guarded(() -> pass(outgoing));
            }

            @Override
            public void onUpstreamFinish() {
              sendGrouped();
              next.ifPresentOrElse(
                  last -> emit(networkOut, last, Logic.this::completeStage),
                  Logic.this::completeStage);
            }
          });
      setHandler(
          networkOut,
          new AbstractOutHandler() {
            @Override
            public void onPull() {
              if (next.isPresent()) {
                push(networkOut, next.get());
                next = Optional.empty();
              } else if (!hasBeenPulled(sessionIn)) {
                pull(sessionIn);
              }
            }
          });
    }

    @Override
    public void postStop() {
      compression.ifPresent(DeflateCodec::close);
    }

    private void take(ByteString bytes) {
      if (compression.isPresent()) {
        compression.get().offer(bytes);
      } else {
        ByteString text = isMarkDue ? DeflateCodec.withoutMark(bytes) : bytes;
        isMarkDue &= text.isEmpty();
        framer.offer(text);
      }
    }

    private void pass(SessionOutput outgoing) {
      if (outgoing instanceof SessionOutput.SetMode set) {
        framer.mode(set.mode());
        pull(sessionIn);
        return;
      }
      if (outgoing instanceof SessionOutput.Compress compress) {
        if (compress.isOn()) {
          framer.reset();
          compression = Optional.of(new DeflateCodec());
        } else if (compression.isPresent()) {
          ByteString plain = compression.get().end();
          compression = Optional.empty();
          isMarkDue = true;
          take(plain);
        }
        pull(sessionIn);
        return;
      }
      if (outgoing instanceof SessionOutput.StartTls) {
        framer.reset();
      }
      if (outgoing instanceof SessionOutput.Bytes bytes) {
        say(bytes.bytes());
      } else {
        sendGrouped();
        send(outgoing);
      }
    }

    private void say(ByteString bytes) {
      if (compression.isPresent()) {
        send(new SessionOutput.Bytes(DeflateCodec.compress(bytes)));
        return;
      }
      grouped = grouped.concat(bytes);
      if (grouped.size() < MAX_GROUPED && isAvailable(networkOut) && framer.isReplyGrouped()) {
        pull(sessionIn);
      } else {
        sendGrouped();
      }
    }

    private void sendGrouped() {
      if (grouped.nonEmpty()) {
        SessionOutput bytes = new SessionOutput.Bytes(grouped);
        grouped = ByteString.emptyByteString();
        send(bytes);
      }
    }

    private void send(SessionOutput outgoing) {
      if (isAvailable(networkOut)) {
        push(networkOut, outgoing);
      } else {
        next = Optional.of(outgoing);
      }
    }

    /** Does something with the framer, then gives a frame if one is asked for and whole. */
    private void guarded(Runnable action) {
      try {
        action.run();
        answer();
      } catch (RuntimeException | StackOverflowError | LinkageError | AssertionError bug) {
        LOG.error("{}: internal error in the framer {}", connection.id(), framer.getClass(), bug);
        failStage(new ConnectionAbortedException("internal error in the framer"));
      }
    }

    private void answer() {
      if (!isAvailable(framesOut)) {
        return;
      }
      Optional<F> frame;
      try {
        frame = poll();
      } catch (DataFormatException e) {
        LOG.info(
            "{}: disconnected: cannot decompress client input: {}", connection.id(), e.toString());
        failStage(new ConnectionAbortedException("invalid compressed data"));
        return;
      }
      if (frame.isPresent()) {
        push(framesOut, frame.get());
        return;
      }
      // The client has had all that it asked for so far (RFC 2920 3.2).
      sendGrouped();
      if (isClosed(networkIn)) {
        complete(framesOut); // What is left is no whole frame, and never will be.
      } else if (!hasBeenPulled(networkIn)) {
        pull(networkIn);
      }
    }

    private Optional<F> poll() throws DataFormatException {
      Optional<F> frame = framer.poll();
      while (frame.isEmpty() && compression.isPresent()) {
        ByteString more = compression.get().next();
        if (more.isEmpty()) {
          break;
        }
        framer.offer(more);
        frame = framer.poll();
      }
      return frame;
    }
  }
}
