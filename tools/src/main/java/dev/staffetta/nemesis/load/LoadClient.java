package dev.staffetta.nemesis.load;

import dev.staffetta.client.SmtpClient;
import dev.staffetta.client.UnexpectedReplyException;
import dev.staffetta.nemesis.history.Attempt;
import dev.staffetta.nemesis.history.Folder;
import dev.staffetta.nemesis.history.Operation;
import dev.staffetta.nemesis.history.Outcome;
import dev.staffetta.nemesis.history.TimeSpan;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;

/**
 * A client that runs one session after another until the round ends.
 *
 * <p>A client bound to one node reports any session loss that no fault explains. A roaming client
 * tries another node after a disconnect or temporary error, and reports if that takes too long.
 * Both report timeouts and permanent errors.
 */
abstract class LoadClient implements Callable<Void> {
  /** How long a roaming client may have to retry before that is a violation. */
  static final Duration TIMEOUT = Duration.ofSeconds(30);

  private static final int PAUSE_AFTER_FAILURE_MILLIS = 200;
  private static final long NEVER = -1;

  final String name;
  final RoundContext roundContext;
  final Random random;

  /** The current node; changed between sessions by the client's own thread. */
  NodeAddress node;

  private final List<NodeAddress> nodes;
  private int sessions;

  /** When the current series of failures began. */
  private long failingSince = NEVER;

  private volatile long longestFailureNanos;

  /**
   * Creates a client.
   *
   * @param nodes a single node to stay on, or several to fail over between
   */
  LoadClient(String name, List<NodeAddress> nodes, RoundContext roundContext, long seed) {
    this.name = name;
    this.nodes = List.copyOf(nodes);
    this.roundContext = roundContext;
    this.random = new Random(seed);
    this.node = nodes.get(0);
  }

  private boolean roams() {
    return nodes.size() > 1;
  }

  @Override
  public final Void call() throws InterruptedException {
    while (roundContext.goesOn()) {
      node = nodes.get(sessions++ % nodes.size());
      long began = roundContext.recorder().now();
      try {
        session();
        succeeded();
      } catch (UnexpectedReplyException refused) {
        failed();
        judge(refused);
        pauseAfterFailure();
      } catch (IOException ended) {
        failed();
        judge(ended, began);
        pauseAfterFailure();
      }
    }
    return null;
  }

  /** A roaming client measures the outage, so it retries quickly under a light load too. */
  private void pauseAfterFailure() throws InterruptedException {
    (roams() ? roundContext.slowed(1) : roundContext).pause(PAUSE_AFTER_FAILURE_MILLIS);
  }

  /** Connects, works, and closes. */
  abstract void session() throws IOException, InterruptedException;

  /** Whether a reply is a temporary refusal, which is always allowed. */
  abstract boolean isTemporary(String reply);

  void judge(UnexpectedReplyException refused) {
    if (!isTemporary(refused.reply())) {
      complain(refused.getMessage());
    }
  }

  private void judge(IOException ended, long began) {
    long now = roundContext.recorder().now();
    if (ended instanceof SocketTimeoutException) {
      complain("no answer within " + RoundContext.REPLY_DEADLINE.toSeconds() + " s: " + ended);
    } else if (!roams() && !roundContext.disturbances().excuse(node.name(), began, now)) {
      complain(
          "the session ended, though nothing was done to its node since "
              + new TimeSpan(began, now)
              + ": "
              + ended);
    }
  }

  private void failed() {
    if (failingSince == NEVER) {
      failingSince = now();
    }
  }

  /** Ends the current series of failures. */
  final void succeeded() {
    if (failingSince != NEVER) {
      long nanos = now() - failingSince;
      failingSince = NEVER;
      longestFailureNanos = Math.max(longestFailureNanos, nanos);
      if (roams() && nanos > TIMEOUT.toNanos()) {
        complain("it had to try again for " + Duration.ofNanos(nanos));
      }
    }
  }

  /** The longest time from a failure to the next success, so far. */
  final Duration longestFailure() {
    return Duration.ofNanos(longestFailureNanos);
  }

  /** Sends a message by SMTP, and records the outcome. */
  final void deliver(SmtpClient smtp, SelfCheckingMessage message, List<String> recipients)
      throws IOException {
    long began = now();
    smtp.begin("load@client.example.net", recipients);
    Outcome outcome = Outcome.UNKNOWN;
    try {
      smtp.end(message.bytes());
      outcome = Outcome.DONE;
    } finally {
      roundContext
          .recorder()
          .add(
              new Operation.Delivery(
                  attempt(began, outcome),
                  message.token(),
                  recipients.stream().map(account -> new Folder(account, "INBOX")).toList(),
                  Set.of(),
                  OptionalLong.empty()));
    }
  }

  final void complain(String what) {
    roundContext.recorder().complain(name, node.name(), what);
  }

  final long now() {
    return roundContext.recorder().now();
  }

  /** Describes a request that has just ended, for the history. */
  final Attempt attempt(long began, Outcome outcome) {
    if (outcome == Outcome.DONE) {
      succeeded();
    } else if (outcome == Outcome.UNKNOWN) {
      failed();
    }
    return new Attempt(name, node.name(), new TimeSpan(began, now()), outcome);
  }
}
