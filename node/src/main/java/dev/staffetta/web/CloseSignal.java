package dev.staffetta.web;

import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.http.javadsl.model.AttributeKey;
import org.apache.pekko.http.javadsl.model.HttpRequest;

/**
 * A one-time signal for work that would never end by itself: its connection has ended, the server
 * is closing the connection, or its login is no longer valid. Thread-safe: it holds its lock only
 * briefly, and calls no listener while it does.
 */
final class CloseSignal {
  /** That of the connection on which a request came. */
  static final AttributeKey<CloseSignal> OF_CONNECTION =
      AttributeKey.create("farewell", CloseSignal.class);

  private final List<Listener> listeners = new ArrayList<>(1);
  private boolean isSaid;
  private volatile boolean hasConnectionEnded;

  /** Equal to itself only. */
  private static final class Listener {
    private final Runnable end;

    Listener(Runnable end) {
      this.end = end;
    }
  }

  static CloseSignal of(HttpRequest request) {
    return request.getAttribute(OF_CONNECTION).orElseGet(CloseSignal::new);
  }

  /**
   * Has something ended when it is told, or now, if it was.
   *
   * @return to be run when that has ended by itself
   */
  Runnable listen(Runnable end) {
    Listener listener = new Listener(end);
    synchronized (this) {
      if (!isSaid) {
        listeners.add(listener);
        return () -> forget(listener);
      }
    }
    end.run();
    return () -> {};
  }

  private synchronized void forget(Listener listener) {
    listeners.remove(listener);
  }

  /** Tells it. May be called twice. */
  void fire() {
    List<Listener> all;
    synchronized (this) {
      isSaid = true;
      all = List.copyOf(listeners);
      listeners.clear();
    }
    all.forEach(listener -> listener.end.run());
  }

  /** Fires because the connection is gone, so that no response can be sent any more. */
  void connectionEnded() {
    hasConnectionEnded = true;
    fire();
  }

  boolean hasConnectionEnded() {
    return hasConnectionEnded;
  }

  /** Whether anybody waits for it. */
  synchronized boolean hasListeners() {
    return !listeners.isEmpty();
  }
}
