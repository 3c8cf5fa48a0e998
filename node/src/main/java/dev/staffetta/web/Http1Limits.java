package dev.staffetta.web;

import dev.staffetta.model.Refusal;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import org.apache.pekko.util.ByteString;

/**
 * Limits how long an HTTP/1.1 client may take to send a request. A client that sends a byte now and
 * then is never idle, and would keep its connection forever. Thread-safe.
 */
final class Http1Limits {
  private final long longest;
  private final LongSupplier nanoTime;

  /** When the request began that is not there yet; empty: none has begun. */
  private OptionalLong since = OptionalLong.empty();

  /** Whether what comes is the header of a request, not a body or messages of a WebSocket. */
  private boolean isHeader = true;

  /**
   * Nothing was sent yet.
   *
   * @param longest that the header of a request may take to come
   */
  Http1Limits(Duration longest) {
    this(longest, System::nanoTime);
  }

  Http1Limits(Duration longest, LongSupplier nanoTime) {
    this.longest = longest.toNanos();
    this.nanoTime = nanoTime;
  }

  /** The same bytes, if they are not too late. */
  synchronized ByteString check(ByteString bytes) {
    if (isHeader) {
      long now = nanoTime.getAsLong();
      if (now - since.orElse(now) > longest) {
        throw new Refusal(Refusal.Code.LIMIT, "the header of a request takes too long");
      }
      since = OptionalLong.of(since.orElse(now));
    }
    return bytes;
  }

  /** A request is there; its body may follow. */
  synchronized void onRequestStarted() {
    isHeader = false;
    since = OptionalLong.empty();
  }

  /** It has its answer, and the next request may come. */
  synchronized void onResponseSent() {
    isHeader = true;
  }
}
