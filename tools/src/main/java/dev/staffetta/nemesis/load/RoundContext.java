package dev.staffetta.nemesis.load;

import dev.staffetta.nemesis.history.Folder;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * State shared by the clients of a round.
 *
 * @param over released when the clients must stop
 * @param quiet released when all writers have stopped
 * @param slowdown factor for the clients' pauses
 */
public record RoundContext(
    List<String> accounts,
    String password,
    HistoryRecorder recorder,
    FaultTimeline disturbances,
    CountDownLatch over,
    CountDownLatch quiet,
    int slowdown) {
  /** The folders of every account. */
  public static final List<String> FOLDERS = List.of("INBOX", "Work", "Archive");

  /** Exceeds every server timeout and injected pause, so a longer wait means a hang. */
  public static final Duration REPLY_DEADLINE = Duration.ofSeconds(60);

  /** A round at full speed. */
  public RoundContext(
      List<String> accounts,
      String password,
      HistoryRecorder recorder,
      FaultTimeline disturbances,
      CountDownLatch over,
      CountDownLatch quiet) {
    this(accounts, password, recorder, disturbances, over, quiet, 1);
  }

  /** The same round, with pauses that are this many times as long. */
  public RoundContext slowed(int factor) {
    return new RoundContext(accounts, password, recorder, disturbances, over, quiet, factor);
  }

  /** The same round, for other accounts. */
  public RoundContext withAccounts(List<String> others) {
    return new RoundContext(others, password, recorder, disturbances, over, quiet, slowdown);
  }

  boolean goesOn() {
    return over.getCount() > 0;
  }

  boolean isQuiet() {
    return quiet.getCount() == 0;
  }

  /** Sleeps, returning early if the round ends. */
  void pause(int millis) throws InterruptedException {
    over.await((long) millis * slowdown, TimeUnit.MILLISECONDS);
  }

  String anyAccount(Random random) {
    return accounts.get(random.nextInt(accounts.size()));
  }

  static Folder anyFolder(String account, Random random) {
    return new Folder(account, FOLDERS.get(random.nextInt(FOLDERS.size())));
  }
}
