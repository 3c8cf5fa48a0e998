package dev.staffetta.migrate.source;

import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Decides from a server's error text whether a failure is worth another attempt, and waits before
 * it. One instance serves one account, on one thread.
 */
final class Backoff {
  private static final int MAX_SHORT_PAUSES = 3;
  private static final int MAX_LONG_PAUSES = 6;
  private static final Duration MAX_SUGGESTED_PAUSE = Duration.ofMinutes(15);

  private static final Pattern THROTTLED =
      Pattern.compile(
          "(?i)throttl|\\[OVERQUOTA]|rate.?limit|bandwidth limit|too many (\\w+ )?(connections|requests|commands)");

  /**
   * Matches temporary failures: the response codes of RFC 5530 3, and the wording of servers that
   * send none.
   */
  private static final Pattern TEMPORARY =
      Pattern.compile(
          "(?i)\\[(UNAVAILABLE|INUSE)]|try again|temporar|server (is )?(unavailable|busy)");

  /** Exchange keeps a connection open after its session has ended. */
  private static final Pattern SESSION_ENDED =
      Pattern.compile(
          "(?i)but not connected|AccessTokenExpired|Backoff Time|\\[(EXPIRED|AUTHENTICATIONFAILED)]");

  private static final Pattern SUGGESTED_PAUSE =
      Pattern.compile("(?i)Backoff Time: (\\d{1,12}) milliseconds");

  /** Blocks the calling thread for a duration. */
  interface Sleeper {
    void sleep(Duration duration) throws InterruptedException;
  }

  private final Sleeper sleeper;
  private final Consumer<String> noticePrinter;

  /** Once the long pauses did not help, the account's other folders fail without waiting. */
  private boolean isExhausted;

  Backoff(Sleeper sleeper, Consumer<String> noticePrinter) {
    this.sleeper = sleeper;
    this.noticePrinter = noticePrinter;
  }

  static boolean isThrottled(String failure) {
    return THROTTLED.matcher(failure).find();
  }

  static boolean isTemporary(String failure) {
    return isThrottled(failure) || TEMPORARY.matcher(failure).find();
  }

  static boolean hasSessionEnded(String failure) {
    return SESSION_ENDED.matcher(failure).find();
  }

  /**
   * Waits after a failed command: for seconds, or longer if the server throttles.
   *
   * @param previousPauses how often this command has already paused
   * @return false, without waiting, if there have been enough attempts
   */
  boolean pause(int previousPauses, String failure) throws InterruptedIOException {
    return isThrottled(failure)
        ? pauseLong(previousPauses, failure)
        : previousPauses < MAX_SHORT_PAUSES && sleep(previousPauses, failure);
  }

  /**
   * Like {@link #pause}, for a failure that concerns the whole account; waits about a minute in
   * all.
   */
  boolean pauseLong(int previousPauses, String failure) throws InterruptedIOException {
    isExhausted |= previousPauses >= MAX_LONG_PAUSES;
    return !isExhausted && sleep(previousPauses, failure);
  }

  private boolean sleep(int previousPauses, String failure) throws InterruptedIOException {
    if (isExhausted) {
      return false;
    }
    Matcher suggested = SUGGESTED_PAUSE.matcher(failure);
    Duration pause =
        suggested.find()
            ? Duration.ofMillis(
                Math.min(Long.parseLong(suggested.group(1)), MAX_SUGGESTED_PAUSE.toMillis()))
            : Duration.ofSeconds(1L << previousPauses);
    noticePrinter.accept(failure + "; retrying in " + pause.toSeconds() + " s");
    try {
      sleeper.sleep(pause);
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    }
  }
}
