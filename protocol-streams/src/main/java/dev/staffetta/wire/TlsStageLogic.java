package dev.staffetta.wire;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import javax.net.ssl.SSLException;
import org.apache.pekko.Done;
import org.apache.pekko.stream.BidiShape;
import org.apache.pekko.stream.Inlet;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.stage.AbstractInHandler;
import org.apache.pekko.stream.stage.AbstractOutHandler;
import org.apache.pekko.stream.stage.AsyncCallback;
import org.apache.pekko.stream.stage.TimerGraphStageLogic;
import org.apache.pekko.util.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The stage logic of a {@link TlsStage}. Its fields are accessed only on the stage's thread. */
final class TlsStageLogic extends TimerGraphStageLogic {
  private static final Logger LOG = LoggerFactory.getLogger(TlsStage.class);

  /** With so much waiting for the network nothing more is taken from the session. */
  static final int PENDING_IN_BYTES = 16 * 1024;

  /** One write to the network is no larger, so that a slow client is seen to make progress. */
  private static final int WRITE_IN_BYTES = TlsEngine.CHUNK_IN_BYTES;

  /** A client that sends more than this after the end is not listened to any longer. */
  private static final long LINGER_IN_BYTES = 1024 * 1024;

  /** For what a session that must end is still told, however slowly its client reads. */
  static final Duration FINAL_WRITE_TIMEOUT = Duration.ofSeconds(3);

  private enum Timer {
    HANDSHAKE,
    WRITE,
    LINGER,
    LAST_WORDS
  }

  /** Which of the session's words have gone out. */
  private enum SendState {
    OPEN,
    /** The session is done: what waits is sent, then the end. */
    ENDING,
    /** All is sent; the client may end its side. */
    ENDED
  }

  private final ConnectionInfo connection;
  private final ConnectionFlow terms;
  private final ConnectionLimits limits;

  private final Inlet<SessionOutput> sessionIn;
  private final Outlet<ByteString> networkOut;
  private final Inlet<ByteString> networkIn;
  private final Outlet<ByteString> sessionOut;

  private final CompletableFuture<Done> ended = new CompletableFuture<>();
  private final AsyncCallback<Done> taskDone = createAsyncCallback(this::onTaskDone);
  private final AsyncCallback<Done> gathered = createAsyncCallback(this::onGathered);
  private final AsyncCallback<String> aborted = createAsyncCallback(this::abort);
  private final AsyncCallback<Done> mustEnd =
      createAsyncCallback(done -> scheduleOnce(Timer.LAST_WORDS, FINAL_WRITE_TIMEOUT));

  /** Null while the connection is in plain text. */
  private TlsEngine tls;

  /** What waits for the network: plain text of the session, or an alert when all is lost. */
  private ByteString pending = ByteString.emptyByteString();

  /** What was received and not yet asked for. */
  private ByteString undelivered = ByteString.emptyByteString();

  /** StartTls came, but the plain text before it is still pending. */
  private boolean isTlsDue;

  private boolean isGathering;
  private boolean isTaskRunning;
  private boolean isCloseNotified;

  /** Nothing that the session says can be sent any more. */
  private boolean isMute;

  private SendState sending = SendState.OPEN;
  private long lastWriteAtNanos;
  private long lingeredInBytes;

  TlsStageLogic(
      BidiShape<SessionOutput, ByteString, ByteString, ByteString> shape,
      ConnectionInfo connection,
      ConnectionFlow terms) {
    super(shape);
    this.connection = connection;
    this.terms = terms;
    this.limits = terms.limits();
    this.sessionIn = shape.in1();
    this.networkOut = shape.out1();
    this.networkIn = shape.in2();
    this.sessionOut = shape.out2();
    setHandler(sessionIn, fromSession());
    setHandler(networkOut, new PullHandler());
    setHandler(networkIn, fromNetwork());
    setHandler(sessionOut, new SessionPullHandler());
  }

  /** This end of the connection, from outside. */
  TlsStage.NetworkEnd networkEnd() {
    return new TlsStage.NetworkEnd(
        ended,
        () -> aborted.invoke("aborted by the server"),
        () -> mustEnd.invoke(Done.getInstance()));
  }

  @Override
  public void preStart() {
    if (connection.tls()) {
      startTls();
    }
    proceed();
  }

  @Override
  public void postStop() {
    ended.complete(Done.getInstance());
  }

  private AbstractInHandler fromSession() {
    return new AbstractInHandler() {
      @Override
      public void onPush() {
        take(grab(sessionIn));
        gather();
      }

      @Override
      public void onUpstreamFinish() {
        end();
        proceed();
      }
    };
  }

  private AbstractInHandler fromNetwork() {
    return new AbstractInHandler() {
      @Override
      public void onPush() {
        receive(grab(networkIn));
        proceed();
      }

      @Override
      public void onUpstreamFinish() {
        if (sending == SendState.ENDED) {
          completeStage();
        } else if (tls != null && !tls.isEstablished()) {
          giveUp("the client disconnected during the handshake");
        }
        proceed();
      }

      @Override
      public void onUpstreamFailure(Throwable failure) {
        LOG.debug("{}: connection lost: {}", connection.id(), failure.getMessage());
        completeStage();
      }
    };
  }

  private class PullHandler extends AbstractOutHandler {
    @Override
    public void onPull() {
      proceed();
    }
  }

  /** When the session reads no more, what it has sent still goes out. */
  private final class SessionPullHandler extends PullHandler {
    @Override
    public void onDownstreamFinish(Throwable cause) {
      proceed();
    }
  }

  /** What the session can say at once goes out as one, behind all else that the stream does now. */
  private void gather() {
    if (pending.size() >= PENDING_IN_BYTES || isTlsDue || sending != SendState.OPEN) {
      proceed();
      return;
    }
    askSession();
    if (!isGathering) {
      isGathering = true;
      gathered.invoke(Done.getInstance());
    }
  }

  private void onGathered(Done done) {
    isGathering = false;
    proceed();
  }

  private void take(SessionOutput outgoing) {
    if (outgoing instanceof SessionOutput.Bytes bytes) {
      pending = isMute ? pending : pending.concat(bytes.bytes());
    } else if (outgoing instanceof SessionOutput.StartTls) {
      startTls();
    } else if (outgoing instanceof SessionOutput.Close) {
      end();
    } else {
      throw new IllegalArgumentException("unexpected outgoing element: " + outgoing);
    }
  }

  private void startTls() {
    if (tls != null) {
      throw new IllegalStateException("TLS is already active");
    }
    tls = new TlsEngine(terms.engines().get());
    isTlsDue = true;
  }

  private void end() {
    if (sending == SendState.OPEN) {
      sending = SendState.ENDING;
      if (tls != null && !tls.isEstablished()) {
        // The last words need the handshake, but the end does not wait for it as long.
        scheduleOnce(Timer.HANDSHAKE, limits.linger());
      }
    }
  }

  private void receive(ByteString bytes) {
    if (sending == SendState.ENDED) {
      lingeredInBytes += bytes.size();
      if (lingeredInBytes > LINGER_IN_BYTES) {
        completeStage();
      }
    } else if (tls != null) {
      tls.offer(bytes);
    } else {
      undelivered = bytes;
    }
  }

  /** Does all that can be done now: the one place that decides what happens next. */
  private void proceed() {
    try {
      while (!isTaskRunning && (send() || deliver())) {
        // Until both say that they wait for somebody.
      }
    } catch (SSLException e) {
      giveUp(e.getMessage());
      proceed();
      return;
    }
    askSession();
    askNetwork();
  }

  /** Does one step towards the network, if it can. */
  private boolean send() throws SSLException {
    if (isTlsDue && pending.isEmpty()) {
      isTlsDue = false;
      tls.begin();
      scheduleOnce(
          Timer.HANDSHAKE, sending == SendState.OPEN ? limits.handshake() : limits.linger());
      return true;
    }
    boolean inPlain = tls == null || isTlsDue;
    if (!inPlain && tls.needsTask()) {
      isTaskRunning = true;
      runTask();
      return false;
    }
    if (sending == SendState.ENDED || !isAvailable(networkOut)) {
      return false;
    }
    if (inPlain && !pending.isEmpty()) {
      write(pending.take(WRITE_IN_BYTES));
      pending = pending.drop(WRITE_IN_BYTES);
      return true;
    }
    if (!inPlain && (tls.needsWrap() || (tls.isEstablished() && !pending.isEmpty()))) {
      return wrap();
    }
    return sending == SendState.ENDING && pending.isEmpty() && sendEnd();
  }

  private boolean wrap() throws SSLException {
    TlsEngine.Wrapped wrapped =
        tls.wrap(tls.isEstablished() ? pending : ByteString.emptyByteString());
    pending = pending.drop(wrapped.taken());
    if (tls.isOutputEnded()) {
      // Nothing can follow close_notify, and before TLS 1.3 it is sent as soon as the client's
      // comes. The session goes on with what the client sent before, as if it was heard.
      isMute = true;
      pending = ByteString.emptyByteString();
    }
    if (wrapped.records().isEmpty()) {
      return tls.isOutputEnded();
    }
    write(wrapped.records());
    return true;
  }

  private boolean sendEnd() {
    if (tls != null && !tls.isEstablished()) {
      return false; // What was said before the end waits for the handshake, and that has a limit.
    }
    if (tls != null && !isCloseNotified) {
      isCloseNotified = true;
      tls.closeOutput();
      return true;
    }
    sending = SendState.ENDED;
    complete(networkOut);
    complete(sessionOut);
    if (isClosed(networkIn)) {
      completeStage();
    } else {
      scheduleOnce(Timer.LINGER, limits.linger());
    }
    return false;
  }

  private void write(ByteString bytes) {
    push(networkOut, bytes);
    lastWriteAtNanos = System.nanoTime();
    if (!isTimerActive(Timer.WRITE)) {
      scheduleOnce(Timer.WRITE, limits.write());
    }
  }

  private void runTask() {
    try {
      tls.runTask(terms.handshakes(), () -> taskDone.invoke(Done.getInstance()));
    } catch (RejectedExecutionException e) {
      abort("handshake refused: the node is shutting down");
    }
  }

  private void onTaskDone(Done done) {
    isTaskRunning = false;
    proceed();
  }

  /** Does one step towards the session, if it can. */
  private boolean deliver() throws SSLException {
    boolean inPlain = tls == null || isTlsDue;
    boolean isHandshaking = !inPlain && !tls.isEstablished();
    if (sending == SendState.ENDED || (isClosed(sessionOut) && !isHandshaking)) {
      undelivered = ByteString.emptyByteString();
      return false;
    }
    if (!undelivered.isEmpty()) {
      if (!isAvailable(sessionOut)) {
        return false;
      }
      push(sessionOut, undelivered);
      undelivered = ByteString.emptyByteString();
      return true;
    }
    if (inPlain) {
      if (isClosed(networkIn)) {
        complete(sessionOut);
      }
      return false;
    }
    boolean isWanted = isAvailable(sessionOut) || isHandshaking;
    if (!isWanted || tls.needsTask() || tls.needsWrap()) {
      return false;
    }
    if (tls.isInputEnded() || (tls.needsInput() && isClosed(networkIn))) {
      // With or without close_notify: a protocol knows by itself whether a command or a message
      // was whole, so a truncated stream is no more than the end.
      complete(sessionOut);
      return false;
    }
    if (tls.needsInput()) {
      return false;
    }
    undelivered = tls.unwrap();
    if (tls.isEstablished()) {
      cancelTimer(Timer.HANDSHAKE);
    }
    return true;
  }

  private void askSession() {
    boolean hasRoom = pending.size() < PENDING_IN_BYTES && !isTlsDue;
    if (sending == SendState.OPEN && hasRoom && !isClosed(sessionIn)) {
      if (!hasBeenPulled(sessionIn)) {
        pull(sessionIn);
      }
    } else if (sending != SendState.OPEN && !isClosed(sessionIn)) {
      cancel(sessionIn);
    }
  }

  private void askNetwork() {
    if (isClosed(networkIn) || hasBeenPulled(networkIn)) {
      return;
    }
    boolean isHandshaking = tls != null && !isTlsDue && !tls.isEstablished();
    boolean isWanted = isAvailable(sessionOut) && undelivered.isEmpty();
    boolean isNeeded = tls == null || isTlsDue || tls.needsInput();
    if (sending == SendState.ENDED || (isNeeded && (isWanted || isHandshaking))) {
      pull(networkIn);
    }
  }

  /** The TLS connection is beyond repair: the client gets an alert, the session its end. */
  private void giveUp(String why) {
    terms.tlsFailed().accept(why);
    LOG.debug("{}: TLS with {} failed: {}", connection.id(), connection.remote(), why);
    cancelTimer(Timer.HANDSHAKE);
    if (isTaskRunning) {
      abort(why); // The engine is in other hands, so there is no alert to be had.
      return;
    }
    pending = tls.alert();
    tls = null;
    isTlsDue = false;
    sending = SendState.ENDING;
    undelivered = ByteString.emptyByteString();
    complete(sessionOut);
  }

  private void abort(String why) {
    LOG.debug("{}: connection reset: {}", connection.id(), why);
    failStage(new ConnectionAbortedException(why));
  }

  @Override
  public void onTimer(Object timer) {
    if (timer == Timer.HANDSHAKE && tls != null && !tls.isEstablished()) {
      giveUp("no handshake within " + limits.handshake());
      proceed();
    } else if (timer == Timer.WRITE && !isClosed(networkOut) && !isAvailable(networkOut)) {
      Duration since = Duration.ofNanos(System.nanoTime() - lastWriteAtNanos);
      if (since.compareTo(limits.write()) < 0) {
        scheduleOnce(Timer.WRITE, limits.write().minus(since));
      } else {
        abort("write timeout: the client read nothing for " + limits.write());
      }
    } else if (timer == Timer.LINGER) {
      completeStage();
    } else if (timer == Timer.LAST_WORDS) {
      abort("timed out sending the final reply");
    }
  }
}
