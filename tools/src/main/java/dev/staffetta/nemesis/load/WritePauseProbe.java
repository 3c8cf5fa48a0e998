package dev.staffetta.nemesis.load;

import dev.staffetta.client.SmtpClient;
import dev.staffetta.client.UnexpectedReplyException;
import dev.staffetta.nemesis.history.TimeSpan;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Delivers one small message after another to an account, and notes the longest time between two
 * acknowledgements. That exceeds the longest pause of writes by up to {@link #INTERVAL_MILLIS}.
 */
public final class WritePauseProbe extends LoadClient {
  private static final int INTERVAL_MILLIS = 100;
  private static final int MESSAGE_BYTES = 1_500;

  private final String account;
  private final Queue<Long> acknowledgements = new ConcurrentLinkedQueue<>();
  private final AtomicInteger refusals = new AtomicInteger();

  WritePauseProbe(NodeAddress node, RoundContext roundContext, String account, long seed) {
    super("probe-" + account, List.of(node), roundContext, seed);
    this.account = account;
  }

  /** How many messages were acknowledged so far. */
  public int acknowledged() {
    return acknowledgements.size();
  }

  /** How many got an error reply so far. */
  public int refusals() {
    return refusals.get();
  }

  /** The longest time within a span in which nothing was acknowledged. */
  public Duration longestPause(TimeSpan span) {
    long last = span.began();
    long longest = 0;
    for (long at : acknowledgements) {
      if (at > span.began() && at < span.ended()) {
        longest = Math.max(longest, at - last);
        last = at;
      }
    }
    return Duration.ofNanos(Math.max(longest, span.ended() - last));
  }

  @Override
  void session() throws IOException, InterruptedException {
    try (SmtpClient smtp = new SmtpClient(node.ports().smtp(), RoundContext.REPLY_DEADLINE)) {
      while (roundContext.goesOn()) {
        deliver(smtp, SelfCheckingMessage.ofSize(random, MESSAGE_BYTES), List.of(account));
        acknowledgements.add(now());
        roundContext.pause(INTERVAL_MILLIS);
      }
    } catch (UnexpectedReplyException refused) {
      refusals.incrementAndGet();
      throw refused;
    }
  }

  @Override
  boolean isTemporary(String reply) {
    return reply.startsWith("4");
  }
}
