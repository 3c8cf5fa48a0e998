package dev.staffetta.wire.socket;

import com.google.common.util.concurrent.Uninterruptibles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.Channel;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A thread that waits for sockets to become ready and runs their callbacks. */
final class SelectorThread {

  private static final Logger LOG = LoggerFactory.getLogger(SelectorThread.class);

  private final Selector selector;
  private final Thread thread;

  /** Who waits until what was closed is free again. Guarded by this, as is the next. */
  private List<CompletableFuture<Void>> sweeps = new ArrayList<>();

  private boolean isClosed;

  private SelectorThread(Selector selector, String name) {
    this.selector = selector;
    this.thread = new Thread(this::run, name);
  }

  static SelectorThread start(String name) {
    try {
      SelectorThread watch = new SelectorThread(Selector.open(), name);
      watch.thread.setDaemon(true);
      watch.thread.start();
      return watch;
    } catch (IOException e) {
      throw new UncheckedIOException("cannot open the socket selector", e);
    }
  }

  /** Takes a channel over: it is closed by what this gives, with the watch, or when this fails. */
  synchronized Registration register(SelectableChannel channel) throws IOException {
    try {
      if (isClosed) {
        throw new ClosedChannelException();
      }
      Registration watched =
          new Registration(channel.configureBlocking(false).register(selector, 0));
      watched.key.attach(watched);
      return watched;
    } catch (IOException e) {
      close(channel);
      throw e;
    }
  }

  /** Completes when the system has all back that was closed before, ports too. */
  synchronized CompletionStage<Void> whenClosedReleased() {
    if (isClosed) {
      return CompletableFuture.completedStage(null);
    }
    CompletableFuture<Void> swept = new CompletableFuture<>();
    sweeps.add(swept);
    selector.wakeup();
    return swept;
  }

  /** Closes all its channels, and waits until they are. */
  void close() {
    synchronized (this) {
      isClosed = true;
    }
    selector.wakeup();
    Uninterruptibles.joinUninterruptibly(thread);
  }

  private void run() {
    while (isOpen()) {
      List<CompletableFuture<Void>> due = takeSweeps();
      try {
        if (due.isEmpty()) {
          selector.select(SelectorThread::tell);
        } else {
          selector.selectNow(SelectorThread::tell);
        }
      } catch (IOException e) {
        LOG.error("Socket selector failed", e);
      }
      due.forEach(sweep -> sweep.complete(null));
    }
    selector.keys().forEach(key -> close(key.channel()));
    try {
      selector.close();
    } catch (IOException e) {
      LOG.debug("Cannot close the socket selector", e);
    }
    takeSweeps().forEach(sweep -> sweep.complete(null));
  }

  private synchronized boolean isOpen() {
    return !isClosed;
  }

  private synchronized List<CompletableFuture<Void>> takeSweeps() {
    if (sweeps.isEmpty()) {
      return List.of();
    }
    List<CompletableFuture<Void>> due = sweeps;
    sweeps = new ArrayList<>();
    return due;
  }

  private static void tell(SelectionKey key) {
    Registration watched = (Registration) key.attachment();
    try {
      watched.tell(key.readyOps());
    } catch (CancelledKeyException e) {
      // Its owner has closed it meanwhile.
    } catch (RuntimeException bug) {
      LOG.error("Internal error while handling a socket; closing it", bug);
      watched.close();
    }
  }

  private static void close(Channel channel) {
    try {
      channel.close();
    } catch (IOException e) {
      LOG.debug("Cannot close a socket", e);
    }
  }

  /** A channel under this watch. What it is given runs on the watch's thread, and must not wait. */
  final class Registration {

    private final SelectionKey key;

    /** Guarded by this, as is the next. */
    private BooleanSupplier reader = () -> false;

    private Runnable waiter = () -> {};

    private Registration(SelectionKey key) {
      this.key = key;
    }

    /**
     * Has a reader called whenever there is something to read, until it says false. While it goes
     * on, neither the system nor this thread has to be told anything.
     */
    synchronized void whileReadable(BooleanSupplier goesOn) {
      reader = goesOn;
      want(SelectionKey.OP_READ);
    }

    /**
     * Has something run when the channel is ready.
     *
     * @param operation of a {@link SelectionKey}, but reading; one is waited for at a time
     */
    synchronized void once(int operation, Runnable ready) {
      waiter = ready;
      want(operation);
    }

    private void want(int operation) {
      try {
        key.interestOpsOr(operation);
        selector.wakeup();
      } catch (CancelledKeyException e) {
        // Closed: it will never be ready.
      }
    }

    private synchronized void tell(int ready) {
      int wanted = ready & key.interestOps();
      if ((wanted & SelectionKey.OP_READ) != 0 && !reader.getAsBoolean()) {
        key.interestOpsAnd(~SelectionKey.OP_READ);
      }
      if ((wanted & ~SelectionKey.OP_READ) != 0) {
        key.interestOpsAnd(SelectionKey.OP_READ);
        waiter.run();
      }
    }

    /** The system has it back only when the watch has looked again. */
    void close() {
      SelectorThread.close(key.channel());
      selector.wakeup();
    }
  }
}
