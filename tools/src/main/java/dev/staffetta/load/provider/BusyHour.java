package dev.staffetta.load.provider;

import dev.staffetta.load.provider.Request.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/**
 * Schedules a busy hour's requests in compressed time, as Poisson arrivals. Not thread-safe.
 *
 * <p>Picking accounts at random would make them warmer as the rate rises. Instead, {@link
 * #WARM_SHARE} of the requests return to an account within the {@link #idleTimeout}, and the others
 * go round all accounts, which takes longer than that.
 */
final class BusyHour {
  static final int REQUESTS_PER_ACCOUNT =
      Arrays.stream(Kind.values()).mapToInt(kind -> kind.perHour).sum();

  /** The default of {@code accounts.idle-timeout} and {@code mailboxes.idle-timeout}. */
  static final Duration REAL_IDLE_TIMEOUT = Duration.ofMinutes(2);

  /** In real time, the share of requests that follow another one within the idle timeout. */
  static final double WARM_SHARE =
      1 - Math.exp(-REQUESTS_PER_ACCOUNT * REAL_IDLE_TIMEOUT.toSeconds() / 3600.0);

  /** Up to this many requests per second, an account is passivated before its next turn. */
  static final int MAX_RATE = 600;

  private record Slot(Kind kind, int accountClass) {}

  private final Population population;
  private final Random random;

  /** The hour of one account of each class, so that even a short step has the exact mix. */
  private final List<Slot> remainingSlots = new ArrayList<>();

  /** By class: how many requests have gone to a cold account. */
  private final int[] turns = new int[Population.CLASSES];

  BusyHour(Population population, long seed) {
    this.population = population;
    this.random = new Random(seed);
  }

  /** The idle timeout in compressed time. */
  static Duration idleTimeout(Population population) {
    return Duration.ofMillis(900L * population.size() / MAX_RATE);
  }

  /** The number of accounts that make this many requests per second in real time. */
  static double accountsAt(double rate) {
    return rate * 3600 / REQUESTS_PER_ACCOUNT;
  }

  /** The requests of a step at this many per second, in the order in which they are due. */
  List<Request> schedule(double rate, Duration duration) {
    long count = Math.max(1, Math.round(rate * duration.toMillis() / 1000));
    return random
        .longs(count, 0, duration.toNanos())
        .sorted()
        .mapToObj(due -> next(rate, due))
        .toList();
  }

  Request next(double rate, long dueNanos) {
    if (remainingSlots.isEmpty()) {
      refillSlots();
    }
    Slot slot = remainingSlots.remove(remainingSlots.size() - 1);
    return new Request(dueNanos, slot.kind(), pickAccount(slot.accountClass(), rate));
  }

  private void refillSlots() {
    for (Kind kind : Kind.values()) {
      for (int accountClass = 0; accountClass < Population.CLASSES; accountClass++) {
        remainingSlots.addAll(Collections.nCopies(kind.perHour, new Slot(kind, accountClass)));
      }
    }
    Collections.shuffle(remainingSlots, random);
  }

  private int pickAccount(int accountClass, double rate) {
    int turn;
    if (random.nextDouble() < WARM_SHARE) {
      // Not sooner, or caches that last a second or two would hit more often than in real time.
      double secondsAgo = random.nextDouble(0.3, 0.55) * idleTimeout(population).toMillis() / 1000;
      turn =
          turns[accountClass]
              - (int) Math.ceil(secondsAgo * rate * (1 - WARM_SHARE) / Population.CLASSES);
    } else {
      turn = turns[accountClass]++;
    }
    return Math.floorMod(turn * Population.CLASSES + accountClass, population.size());
  }
}
