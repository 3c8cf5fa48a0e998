package dev.staffetta.nemesis.load;

import dev.staffetta.client.ManageSieveClient;
import dev.staffetta.client.SmtpClient;
import dev.staffetta.nemesis.history.Folder;
import dev.staffetta.nemesis.history.Operation;
import dev.staffetta.nemesis.history.Outcome;
import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Replaces an account's Sieve script by ManageSieve, and then sends it a message. The history
 * expects that message in the folder which the script names. Nobody else may mail the account.
 */
final class SieveLoad extends LoadClient {
  private static final String FOLDER = "Work";
  private static final int MESSAGE_BYTES = 4_000;

  /** Every version is different, so that a cache of compiled scripts has to let go of old ones. */
  private static final String SCRIPT =
      """
      require "fileinto";\r
      if not header :is "Subject" "version %d" { fileinto "%s"; }\r
      """;

  private final int port;
  private final String account;

  SieveLoad(NodeAddress node, int port, RoundContext roundContext, String account, long seed) {
    super("sieve-" + node.name(), List.of(node), roundContext, seed);
    this.port = port;
    this.account = account;
  }

  @Override
  void session() throws IOException, InterruptedException {
    try (ManageSieveClient sieve = new ManageSieveClient(port, RoundContext.REPLY_DEADLINE)) {
      sieve.login(account, roundContext.password());
      sieve.activate("filing", SCRIPT.formatted(now(), FOLDER));
      sieve.ok("LISTSCRIPTS");
      sieve.ok("LOGOUT");
    }
    try (SmtpClient smtp = new SmtpClient(node.ports().smtp(), RoundContext.REPLY_DEADLINE)) {
      deliverFiled(smtp);
    }
    roundContext.pause(random.nextInt(1_000));
  }

  private void deliverFiled(SmtpClient smtp) throws IOException {
    SelfCheckingMessage message = SelfCheckingMessage.ofSize(random, MESSAGE_BYTES);
    long began = now();
    smtp.begin("load@client.example.net", List.of(account));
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
                  List.of(new Folder(account, FOLDER)),
                  Set.of(),
                  OptionalLong.empty()));
    }
  }

  @Override
  boolean isTemporary(String reply) {
    return reply.startsWith("4") || reply.contains("(TRYLATER)");
  }
}
