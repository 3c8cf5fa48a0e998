package dev.staffetta.nemesis.load;

import dev.staffetta.client.SmtpClient;
import java.io.IOException;
import java.util.List;

/** Delivers by SMTP, to one account or two at a time. */
final class SmtpLoad extends LoadClient {
  private static final int MESSAGES_PER_SESSION = 20;

  /** Set before the client starts. */
  private int maxPauseMillis = 200;

  SmtpLoad(String name, List<NodeAddress> nodes, RoundContext roundContext, long seed) {
    super(name, nodes, roundContext, seed);
  }

  /** This client, pausing this many times as long between messages. */
  SmtpLoad slowed(int factor) {
    maxPauseMillis *= factor;
    return this;
  }

  @Override
  void session() throws IOException, InterruptedException {
    try (SmtpClient smtp = new SmtpClient(node.ports().smtp(), RoundContext.REPLY_DEADLINE)) {
      for (int i = 0; i < MESSAGES_PER_SESSION && roundContext.goesOn(); i++) {
        deliver(smtp);
        roundContext.pause(random.nextInt(maxPauseMillis));
      }
    }
  }

  private void deliver(SmtpClient smtp) throws IOException {
    SelfCheckingMessage message = SelfCheckingMessage.random(random);
    String first = roundContext.anyAccount(random);
    String second = random.nextInt(3) == 0 ? roundContext.anyAccount(random) : first;
    List<String> recipients = first.equals(second) ? List.of(first) : List.of(first, second);
    deliver(smtp, message, recipients);
  }

  @Override
  boolean isTemporary(String reply) {
    return reply.startsWith("4");
  }
}
