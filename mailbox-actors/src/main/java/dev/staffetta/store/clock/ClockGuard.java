package dev.staffetta.store.clock;

import dev.staffetta.store.disk.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps an <em>expected time</em> beside the wall clock, so that nothing is erased because of one
 * wrong reading. Thread-safe.
 *
 * <p>The expected time follows the monotonic clock and is saved across restarts; a majority of
 * other nodes overrules it. While the wall clock agrees with it, the two are the same. Otherwise
 * either may be right: data expires by the {@link #earliest} of them, and is stamped with the
 * {@link #latest}. A jump ends when the wall clock is corrected, when other nodes or an operator
 * confirm it, or when it has lasted for as long as it is large.
 */
public final class ClockGuard {
  /** Smaller differences are ordinary corrections of a clock, or network delay. */
  public static final Duration TOLERANCE = Duration.ofMinutes(1);

  private static final Logger log = LoggerFactory.getLogger(ClockGuard.class);

  /**
   * No clock measures how long the node was stopped. A downtime up to this long is accepted as
   * real.
   */
  private static final Duration MAX_DOWNTIME = Duration.ofDays(1);

  /**
   * The monotonic clock can be wrong too, so at most this much elapsed time is accepted between two
   * updates.
   */
  private static final Duration MAX_PAUSE = Duration.ofHours(1);

  private static final Duration SAVE_INTERVAL = Duration.ofMinutes(10);

  /**
   * The expected time at one reading of the monotonic clock.
   *
   * @param expectedMillis the time if this node's wall clock had not jumped
   * @param jumpAgeMillis for how long the wall clock has been ahead of that time; negative if
   *     behind
   * @param majorityMillis the time of the other nodes, while they outvote this one
   */
  private record State(
      long nanos, long expectedMillis, long jumpAgeMillis, Optional<Long> majorityMillis) {
    State after(long elapsedMillis, long nowNanos) {
      return new State(
          nowNanos,
          expectedMillis + elapsedMillis,
          jumpAgeMillis,
          majorityMillis.map(time -> time + elapsedMillis));
    }

    /**
     * The age of the given jump; 0 if the recorded age belongs to an earlier jump in the other
     * direction.
     */
    long ageOf(long jump) {
      return Math.max(0, Long.signum(jump) * jumpAgeMillis);
    }

    ClockReading read(long wallMillis) {
      long jump = wallMillis - expectedMillis;
      long unconfirmed = Math.max(0, Math.abs(jump) - ageOf(jump));
      boolean hasJumped = !isTolerable(unconfirmed);
      // After a forward jump, expiry catches up gradually. After a backward jump, retention periods
      // start at the full expected time until the jump ends.
      long localOffset = !hasJumped ? 0 : jump > 0 ? unconfirmed : jump;
      long offset = majorityMillis.map(time -> wallMillis - time).orElse(localOffset);
      return new ClockReading(wallMillis, isTolerable(offset) ? 0 : offset, hasJumped);
    }
  }

  private final Path stateFile;
  private final Clock wallClock;
  private final LongSupplier nanoTime;

  /** Changed only under this object's lock. */
  private volatile State state;

  /** Guarded by this. */
  private boolean hasWarned;

  /** Guarded by {@link #stateFile}. */
  private long savedMillis;

  private ClockGuard(Path stateFile, Clock wallClock, LongSupplier nanoTime) {
    this.stateFile = stateFile;
    this.wallClock = wallClock;
    this.nanoTime = nanoTime;
    long now = wallClock.millis();
    this.state =
        load()
            .filter(
                saved ->
                    now < saved.expectedMillis()
                        || now - saved.expectedMillis() > MAX_DOWNTIME.toMillis())
            .orElseGet(() -> trustedState(now));
  }

  /** Continues from the time that is saved in a directory, if there is one. Blocks. */
  public static ClockGuard open(Path directory, Clock wallClock, LongSupplier nanoTime) {
    ClockGuard guard = new ClockGuard(directory.resolve("clock"), wallClock, nanoTime);
    guard.update();
    return guard;
  }

  /** The clock for deciding that something has expired: never later than the true time. */
  public Clock earliest() {
    return earliest(wallClock);
  }

  /** Returns {@code base} set back by the {@link #lead}. */
  public Clock earliest(Clock base) {
    return new ShiftedClock(base, () -> lead().negated());
  }

  /** The clock for the start of a retention period: never earlier than the true time. */
  public Clock latest() {
    return latest(wallClock);
  }

  /** Returns {@code base} set forward by the {@link #lag}. */
  public Clock latest(Clock base) {
    return new ShiftedClock(base, this::lag);
  }

  /** How far the wall clock may be ahead; usually zero. */
  public Duration lead() {
    return Duration.ofMillis(Math.max(0, reading().offsetMillis()));
  }

  /** How far the wall clock may be behind; usually zero. */
  public Duration lag() {
    return Duration.ofMillis(Math.max(0, -reading().offsetMillis()));
  }

  public ClockReading reading() {
    return current().read(wallClock.millis());
  }

  /** Advances the expected time and saves it periodically. Call it every few seconds. Blocks. */
  public void update() {
    advance();
    synchronized (stateFile) {
      if (Math.abs(state.expectedMillis() - savedMillis) >= SAVE_INTERVAL.toMillis()) {
        save();
      }
    }
  }

  /**
   * Holds a vote among the clocks that have not jumped. A tie goes against this node. Confirming a
   * jump takes half of the other nodes, so that one new node cannot confirm a whole cluster.
   *
   * @param others fresh readings of the other nodes' clocks
   */
  public synchronized void compareWith(List<ClockReading> others) {
    State now = current();
    ClockReading localReading = now.read(wallClock.millis());
    List<Long> voters =
        others.stream().filter(other -> !other.hasJumped()).map(ClockReading::millis).toList();
    List<Long> dissenting =
        voters.stream()
            .filter(time -> !isTolerable(time - localReading.millis()))
            .sorted()
            .toList();
    int agreeing = voters.size() - dissenting.size();
    boolean wins =
        localReading.hasJumped()
            ? agreeing > dissenting.size() && 2 * agreeing >= others.size()
            : agreeing >= dissenting.size();
    if (wins && !others.isEmpty()) {
      setState(trustedState(localReading.millis()));
    } else if (!dissenting.isEmpty()) {
      setState(
          new State(
              now.nanos(),
              now.expectedMillis(),
              now.jumpAgeMillis(),
              Optional.of(dissenting.get(dissenting.size() / 2))));
    }
  }

  /** Accepts the wall clock as correct, and returns its time. Blocks. */
  public Instant confirm() {
    Instant now = wallClock.instant();
    setState(trustedState(now.toEpochMilli()));
    synchronized (stateFile) {
      save();
    }
    return now;
  }

  private synchronized void advance() {
    long before = state.expectedMillis();
    State now = current();
    ClockReading reading = now.read(wallClock.millis());
    long jump = reading.millis() - now.expectedMillis();
    long age = Long.signum(jump) * (now.ageOf(jump) + now.expectedMillis() - before);
    setState(
        reading.hasJumped()
            ? new State(now.nanos(), now.expectedMillis(), age, now.majorityMillis())
            : new State(now.nanos(), reading.millis(), 0, now.majorityMillis()));
  }

  private State current() {
    State last = state;
    long nanos = nanoTime.getAsLong();
    return last.after(Math.min((nanos - last.nanos()) / 1_000_000, MAX_PAUSE.toMillis()), nanos);
  }

  private State trustedState(long millis) {
    return new State(nanoTime.getAsLong(), millis, 0, Optional.empty());
  }

  private synchronized void setState(State next) {
    state = next;
    ClockReading now = reading();
    boolean isTrusted = now.offsetMillis() == 0;
    if (!isTrusted && !hasWarned) {
      log.warn(
          "The clock says {}, but {} {}. Expiry of mail and records is delayed. {}",
          Instant.ofEpochMilli(now.millis()),
          next.majorityMillis().isPresent() ? "other nodes say" : "it should be about",
          Instant.ofEpochMilli(now.millis() - now.offsetMillis()),
          next.majorityMillis().isPresent()
              ? "Correct the clocks that are wrong"
              : "Correct the clock, or run 'staffetta node confirm-clock' if it is right");
    } else if (isTrusted && hasWarned) {
      log.info("The clock is trusted again");
    }
    hasWarned = !isTrusted;
  }

  private static boolean isTolerable(long offsetMillis) {
    return Math.abs(offsetMillis) <= TOLERANCE.toMillis();
  }

  /** Writes one line to the file: the expected time, and the age of a jump in milliseconds. */
  private void save() {
    State now = state;
    savedMillis = now.expectedMillis();
    try {
      DurableFile.write(
          stateFile, Instant.ofEpochMilli(now.expectedMillis()) + " " + now.jumpAgeMillis() + "\n");
    } catch (IOException e) {
      log.warn("Cannot save the time to {}: {}", stateFile, e.toString());
    }
  }

  private Optional<State> load() {
    try {
      String[] words = Files.readString(stateFile).strip().split(" ", 2);
      return Optional.of(
          new State(
              nanoTime.getAsLong(),
              Instant.parse(words[0]).toEpochMilli(),
              words.length > 1 ? Long.parseLong(words[1]) : 0,
              Optional.empty()));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    } catch (IOException | DateTimeParseException | ArithmeticException | NumberFormatException e) {
      log.warn(
          "Cannot read the time from {}, so the clock is trusted: {}", stateFile, e.toString());
      return Optional.empty();
    }
  }

  /** A clock plus an offset that can change. */
  private static final class ShiftedClock extends Clock {
    private final Clock base;
    private final Supplier<Duration> shift;

    ShiftedClock(Clock base, Supplier<Duration> shift) {
      this.base = base;
      this.shift = shift;
    }

    @Override
    public Instant instant() {
      // The clock may be set between the two readings; the shift must be the one of this reading.
      while (true) {
        Duration before = shift.get();
        Instant now = base.instant();
        if (isTolerable(shift.get().minus(before).toMillis())) {
          return now.plus(before);
        }
      }
    }

    @Override
    public ZoneId getZone() {
      return base.getZone();
    }

    @Override
    public Clock withZone(ZoneId zone) {
      return new ShiftedClock(base.withZone(zone), shift);
    }
  }
}
