package dev.staffetta.account;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * A fair priority queue for password hashing, for when there are more requests than threads.
 * Trusted clients go first, and no client waits for another client's whole backlog, so brute-force
 * attempts wait for one another. Thread-safe.
 */
final class HashingTurns {
  /** One turn in so many goes to who waits longest, that nobody waits for ever. */
  private static final int TURNS_OF_THE_OLDEST = 8;

  private static final Comparator<Waiting> ORDER =
      Comparator.comparingInt((Waiting waiting) -> waiting.standing().rank())
          .thenComparingInt(Waiting::ownBefore)
          .thenComparingLong(Waiting::number);

  private final int atOnce;
  private final int room;
  private final Executor threads;

  /** In the order in which they came; guarded by this. */
  private final List<Waiting> waiting = new ArrayList<>();

  private int underWay;
  private int honestUnderWay;
  private long number;
  private int turns;

  /**
   * Who wants something hashed.
   *
   * @param rank 0: goes first; the more, the later
   * @param client whose attempts count together
   */
  record Standing(int rank, String client) {
    /** An administrator, or the server itself. */
    static final Standing OWN = new Standing(0, "");

    private boolean hasFailed() {
      return rank > 1;
    }
  }

  /**
   * What waits.
   *
   * @param ownBefore how many of the same client's waited when it came
   * @param refuse is run instead of the work, when there is no room
   */
  private record Waiting(
      Standing standing, int ownBefore, long number, Runnable work, Runnable refuse) {}

  /**
   * @param atOnce how much is hashed at once
   * @param room how many may wait
   */
  HashingTurns(int atOnce, int room, Executor threads) {
    this.atOnce = atOnce;
    this.room = room;
    this.threads = threads;
  }

  /** Does the work when it is its turn; or has somebody refused, the last in order. */
  void take(Standing standing, Runnable work, Runnable refuse) {
    Optional<Waiting> refused = Optional.empty();
    synchronized (this) {
      int ownBefore =
          (int)
              waiting.stream().filter(w -> w.standing().client().equals(standing.client())).count();
      waiting.add(new Waiting(standing, ownBefore, number++, work, refuse));
      startSome();
      if (waiting.size() > room) {
        refused = waiting.stream().max(ORDER);
        refused.ifPresent(waiting::remove);
      }
    }
    refused.ifPresent(last -> last.refuse().run());
  }

  private synchronized void startSome() {
    while (underWay < atOnce && !waiting.isEmpty()) {
      turns++;
      Waiting next =
          turns % TURNS_OF_THE_OLDEST == 0
              ? waiting.get(0)
              : waiting.stream().min(ORDER).orElseThrow();
      waiting.remove(next);
      try {
        threads.execute(() -> run(next));
        underWay++;
        honestUnderWay += next.standing().hasFailed() ? 0 : 1;
      } catch (RejectedExecutionException e) {
        // The node stops.
        next.refuse().run();
      }
    }
  }

  private void run(Waiting turn) {
    try {
      turn.work().run();
    } finally {
      synchronized (this) {
        underWay--;
        honestUnderWay -= turn.standing().hasFailed() ? 0 : 1;
        startSome();
      }
    }
  }

  /** Whether something is hashed, or waits to be, for anybody who has not failed of late. */
  synchronized boolean isBusy() {
    return honestUnderWay > 0 || waiting.stream().anyMatch(w -> !w.standing().hasFailed());
  }
}
