package dev.staffetta.wire.socket;

import java.io.IOException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.Done;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.FlowShape;
import org.apache.pekko.stream.Inlet;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.SubscriptionWithCancelException;
import org.apache.pekko.stream.stage.AbstractInHandler;
import org.apache.pekko.stream.stage.AbstractOutHandler;
import org.apache.pekko.stream.stage.AsyncCallback;
import org.apache.pekko.stream.stage.GraphStage;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.apache.pekko.util.ByteString;

/**
 * Implements {@link TcpConnection#flow}. It writes on the stream's thread. An awaited command is
 * read by the selector thread, so that a command and its reply cost one thread switch; data that
 * arrives faster than it is demanded is read by the stage itself.
 */
final class SocketStage extends GraphStage<FlowShape<ByteString, ByteString>> {

  private static final int BUFFER_IN_BYTES = 64 * 1024;

  /** After so much it waits for the watch though it need not: others want its thread, too. */
  private static final int YIELD_AFTER_BYTES = 256 * 1024;

  /** Shared by the connections of a thread: an idle one has no buffer. */
  private static final ThreadLocal<ByteBuffer> BUFFER =
      ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(BUFFER_IN_BYTES));

  /** Who reads next. */
  private enum Reader {
    /** The stage, when it is asked: the watch does not look. */
    STAGE,
    /** The watch, when something comes: the stage was asked. */
    WATCH,
    /** Nobody has asked yet, and the watch looks on. */
    NOBODY
  }

  private final Inlet<ByteString> toPeer = Inlet.create("SocketStage.toPeer");
  private final Outlet<ByteString> fromPeer = Outlet.create("SocketStage.fromPeer");
  private final SocketChannel channel;
  private final SelectorThread.Registration watched;

  SocketStage(SocketChannel channel, SelectorThread.Registration watched) {
    this.channel = channel;
    this.watched = watched;
  }

  @Override
  public FlowShape<ByteString, ByteString> shape() {
    return FlowShape.of(toPeer, fromPeer);
  }

  @Override
  public GraphStageLogic createLogic(Attributes attributes) {
    return new Logic();
  }

  private final class Logic extends GraphStageLogic {

    private final AtomicReference<Reader> reader = new AtomicReference<>(Reader.STAGE);
    private final AsyncCallback<ByteString> received = createAsyncCallback(this::onReceived);
    private final AsyncCallback<Done> inputEnded = createAsyncCallback(done -> onInputEnded());
    private final AsyncCallback<IOException> lost = createAsyncCallback(this::onLost);
    private final AsyncCallback<Done> hasRoom = createAsyncCallback(done -> write());

    /** What the operating system has not taken yet. Of the stage's thread, as are the next. */
    private ByteString unsent = ByteString.emptyByteString();

    private int movedInBytes;
    private boolean isEndedInOrder;

    Logic() {
      super(SocketStage.this.shape());
      setHandler(
          toPeer,
          new AbstractInHandler() {
            @Override
            public void onPush() {
              unsent = grab(toPeer);
              write();
            }

            @Override
            public void onUpstreamFinish() {
              if (unsent.isEmpty()) {
                endOutput();
              }
            }
          });
      setHandler(
          fromPeer,
          new AbstractOutHandler() {
            @Override
            public void onPull() {
              if (!reader.compareAndSet(Reader.NOBODY, Reader.WATCH)) {
                readHere();
              }
            }

            @Override
            public void onDownstreamFinish(Throwable cause) {
              if (cause instanceof SubscriptionWithCancelException.NonFailureCancellation) {
                closeIfDone();
              } else {
                failStage(cause);
              }
            }
          });
    }

    @Override
    public void preStart() {
      // The last bytes may be on their way when both ports are closed.
      setKeepGoing(true);
      pull(toPeer);
    }

    private void readHere() {
      try {
        ByteBuffer piece = BUFFER.get().clear();
        int count = isTurnOver() ? 0 : channel.read(piece);
        if (count > 0) {
          movedInBytes += count;
          push(fromPeer, copy(piece));
        } else if (count < 0) {
          onInputEnded();
        } else {
          reader.set(Reader.WATCH);
          watched.whileReadable(this::readByWatch);
        }
      } catch (IOException e) {
        onLost(e);
      }
    }

    private boolean isTurnOver() {
      boolean isOver = movedInBytes >= YIELD_AFTER_BYTES;
      movedInBytes = isOver ? 0 : movedInBytes;
      return isOver;
    }

    /** On the watch's thread; whether that is to look on. */
    private boolean readByWatch() {
      if (reader.compareAndSet(Reader.NOBODY, Reader.STAGE)) {
        return false;
      }
      try {
        ByteBuffer piece = BUFFER.get().clear();
        int count = channel.read(piece);
        if (count > 0) {
          reader.set(Reader.NOBODY);
          received.invoke(copy(piece));
        } else if (count < 0) {
          inputEnded.invoke(Done.getInstance());
        }
        return count >= 0;
      } catch (IOException e) {
        lost.invoke(e);
        return false;
      }
    }

    private ByteString copy(ByteBuffer piece) {
      byte[] bytes = new byte[piece.position()];
      piece.get(0, bytes);
      return ByteString.fromArrayUnsafe(bytes);
    }

    private void onReceived(ByteString bytes) {
      if (!isClosed(fromPeer)) {
        push(fromPeer, bytes);
      }
    }

    private void onInputEnded() {
      complete(fromPeer);
      closeIfDone();
    }

    private void write() {
      try {
        while (!unsent.isEmpty()) {
          ByteBuffer piece = BUFFER.get().clear();
          unsent.copyToBuffer(piece);
          int count = channel.write(piece.flip());
          unsent = unsent.drop(count);
          movedInBytes += count;
          if (piece.hasRemaining() || isTurnOver()) {
            watched.once(SelectionKey.OP_WRITE, () -> hasRoom.invoke(Done.getInstance()));
            return;
          }
        }
      } catch (IOException e) {
        onLost(e);
        return;
      }
      if (isClosed(toPeer)) {
        endOutput();
      } else {
        pull(toPeer);
      }
    }

    private void endOutput() {
      try {
        channel.shutdownOutput();
        closeIfDone();
      } catch (IOException e) {
        onLost(e);
      }
    }

    private void closeIfDone() {
      if (isClosed(fromPeer) && isClosed(toPeer) && unsent.isEmpty()) {
        isEndedInOrder = true;
        completeStage();
      }
    }

    /** To cancel with the cause would be a failure of who sends; he learns it by what he reads. */
    private void onLost(IOException why) {
      fail(fromPeer, why);
      completeStage();
    }

    @Override
    public void postStop() {
      try {
        if (!isEndedInOrder) {
          channel.setOption(StandardSocketOptions.SO_LINGER, 0);
        }
      } catch (IOException e) {
        // It is gone already.
      } finally {
        watched.close();
      }
    }
  }
}
