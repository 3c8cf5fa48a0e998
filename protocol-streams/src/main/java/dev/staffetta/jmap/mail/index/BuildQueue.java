package dev.staffetta.jmap.mail.index;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Limits how many of a node's indexes are built, or take a large update, at the same time. Builds
 * and updates wait in separate queues, which are served alternately, so that an account in use does
 * not wait for all the builds after an upgrade. Thread-safe.
 */
public final class BuildQueue {
  /** Shorter than the timeout of a request to an index, and than that of most proxies. */
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(20);

  /** A few seconds of work. */
  private static final int MESSAGES_PER_SLICE = 16_000;

  private final int messagesPerSlice;
  private final Duration requestTimeout;

  // Guarded by this.
  private final Queue<CompletableFuture<Void>> builds = new ArrayDeque<>();
  private final Queue<CompletableFuture<Void>> updates = new ArrayDeque<>();
  private boolean prefersUpdate;
  private int freeSlots;

  /** Creates a queue with a slot for every second core, and at least two. */
  public BuildQueue() {
    this(
        Math.max(2, Runtime.getRuntime().availableProcessors() / 2),
        MESSAGES_PER_SLICE,
        REQUEST_TIMEOUT);
  }

  BuildQueue(int slots, int messagesPerSlice, Duration requestTimeout) {
    this.freeSlots = slots;
    this.messagesPerSlice = messagesPerSlice;
    this.requestTimeout = requestTimeout;
  }

  /** After so many messages, a build gives its slot to one that waits. */
  int messagesPerSlice() {
    return messagesPerSlice;
  }

  /** How long a request waits for a build before it is refused. */
  Duration requestTimeout() {
    return requestTimeout;
  }

  synchronized boolean tryAcquire() {
    if (freeSlots == 0) {
      return false;
    }
    freeSlots--;
    return true;
  }

  /** Completes with a slot, on the thread that released it. */
  synchronized CompletionStage<Void> acquire(boolean isUpdate) {
    CompletableFuture<Void> slot = new CompletableFuture<>();
    if (tryAcquire()) {
      slot.complete(null);
    } else {
      (isUpdate ? updates : builds).add(slot);
    }
    return slot;
  }

  void release() {
    nextWaiter().ifPresent(slot -> slot.complete(null));
  }

  synchronized int waiting() {
    return builds.size() + updates.size();
  }

  private synchronized Optional<CompletableFuture<Void>> nextWaiter() {
    if (waiting() == 0) {
      freeSlots++;
      return Optional.empty();
    }
    prefersUpdate = !prefersUpdate;
    boolean takesUpdate = builds.isEmpty() || (prefersUpdate && !updates.isEmpty());
    return Optional.of((takesUpdate ? updates : builds).remove());
  }
}
