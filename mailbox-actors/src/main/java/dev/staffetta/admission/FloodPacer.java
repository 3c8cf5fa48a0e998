package dev.staffetta.admission;

import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;
import dev.staffetta.model.AccountId;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Decides how long a flooding account pauses between its operations. Even one at a time, they can
 * keep the CPUs and a partition's log busy, which delays everybody's small writes.
 *
 * <p>Right after another account's small write was delayed, each operation earns a pause of {@link
 * #MAX_PAUSE_FACTOR} times its duration. The factor falls to zero within five seconds. The caller
 * decides what counts as a flood. Thread-safe.
 */
final class FloodPacer {
  static final int MAX_PAUSE_FACTOR = 16;
  static final Duration MAX_PAUSE = Duration.ofSeconds(2);

  private static final Duration DELAYED_WRITE = Duration.ofMillis(50);
  private static final long RECOVERY_NANOS = ActivityTracker.ACTIVE_FOR.toNanos();

  /** Shorter pauses are added up, because the scheduler cannot keep them. */
  private static final Duration MIN_PAUSE = Duration.ofMillis(50);

  private static final int MAX_ACCOUNTS = 10_000;

  private record DelayedWrite(AccountId account, long endNanos) {
    boolean isOf(String owner) {
      return account.key().equals(owner) || account.address().equals(owner);
    }
  }

  /** When the pauses that an account has earned are over. */
  private final class Debt {
    private long paidAtNanos = nanoTime.getAsLong();

    synchronized Duration add(long pauseNanos) {
      long now = nanoTime.getAsLong();
      long owed = Math.min(Math.max(0, paidAtNanos - now) + pauseNanos, MAX_PAUSE.toNanos());
      paidAtNanos = now + owed;
      return owed < MIN_PAUSE.toNanos() ? Duration.ZERO : Duration.ofNanos(owed);
    }
  }

  private final LongSupplier nanoTime;
  private final LoadingCache<String, Debt> debts =
      CacheBuilder.newBuilder().maximumSize(MAX_ACCOUNTS).build(CacheLoader.from(Debt::new));

  /** The last delayed write, then that of another account, so that a flood cannot hide it. */
  private volatile List<DelayedWrite> lastDelayed = List.of();

  private volatile long lastPauseNanos;

  FloodPacer(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.lastPauseNanos = nanoTime.getAsLong() - RECOVERY_NANOS;
  }

  void recordSmallWrite(AccountId account, long elapsedNanos) {
    if (elapsedNanos > DELAYED_WRITE.toNanos()) {
      Stream<DelayedWrite> others =
          lastDelayed.stream().filter(write -> !write.account().equals(account));
      DelayedWrite latest = new DelayedWrite(account, nanoTime.getAsLong());
      lastDelayed = Stream.concat(Stream.of(latest), others).limit(2).toList();
    }
  }

  /**
   * The pause after one operation of a flood.
   *
   * @param owner the account's key or address
   * @param minFactor applies even if nobody is delayed
   */
  Duration pauseAfter(String owner, long elapsedNanos, int minFactor) {
    double factor = Math.max(minFactor, pauseFactor(owner));
    Duration pause =
        factor <= 0 ? Duration.ZERO : debts.getUnchecked(owner).add((long) (factor * elapsedNanos));
    if (!pause.isZero()) {
      lastPauseNanos = nanoTime.getAsLong();
    }
    return pause;
  }

  /** Whether any account had to pause in the last seconds. */
  boolean isPacing() {
    return nanoTime.getAsLong() - lastPauseNanos < RECOVERY_NANOS;
  }

  private double pauseFactor(String owner) {
    return lastDelayed.stream()
        .filter(write -> !write.isOf(owner))
        .findFirst()
        .map(write -> (double) (nanoTime.getAsLong() - write.endNanos()) / RECOVERY_NANOS)
        .map(recovered -> MAX_PAUSE_FACTOR * (1 - recovered))
        .orElse(0.0);
  }
}
