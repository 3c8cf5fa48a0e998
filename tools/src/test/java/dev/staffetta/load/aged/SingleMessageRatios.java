package dev.staffetta.load.aged;

import com.fasterxml.jackson.databind.JsonNode;
import dev.staffetta.client.ImapClient;
import dev.staffetta.load.Latencies;
import dev.staffetta.process.ServerProcess;
import java.io.IOException;
import java.util.Locale;

/**
 * Prints how much longer an operation on one message takes in an account than in a small one. The
 * two take turns.
 */
record SingleMessageRatios(
    StepRunner steps, FilledAccount account, FilledAccount small, ServerProcess node) {
  /** Even, so that a toggled flag ends as it began. */
  private static final int ROUNDS = 20;

  private interface Operation {
    void run(int round) throws IOException, InterruptedException;
  }

  private interface Setup {
    Operation prepare(FilledAccount owner, ImapClient imap)
        throws IOException, InterruptedException;
  }

  void run() throws IOException, InterruptedException {
    compare("SELECT", (owner, imap) -> round -> imap.ok("SELECT INBOX"));
    compare("STATUS", (owner, imap) -> round -> imap.ok("STATUS INBOX (MESSAGES UNSEEN)"));
    compare("FETCH the newest", (owner, imap) -> round -> imap.ok("FETCH * (FLAGS BODY.PEEK[])"));
    compare(
        "FETCH any",
        (owner, imap) ->
            round -> imap.ok("FETCH " + spread(owner, round) + " (FLAGS BODY.PEEK[])"));
    compare("SEARCH", (owner, imap) -> round -> imap.ok("SEARCH SEEN UID " + owner.middle().uid()));
    compare(
        "STORE",
        (owner, imap) ->
            round ->
                imap.ok(
                    "STORE %d %sFLAGS (\\Answered)"
                        .formatted(spread(owner, round / 2), round % 2 == 0 ? "+" : "-")));
    compare(
        "APPEND, EXPUNGE",
        (owner, imap) ->
            round -> {
              imap.ok("APPEND INBOX (\\Deleted) " + ImapSteps.LITERAL);
              imap.ok("EXPUNGE");
            });
    compare(
        "Email/get",
        (owner, imap) -> {
          JmapCaller jmap = JmapCaller.open(node, owner);
          JsonNode id = jmap.newestEmailId();
          return round -> jmap.call("Email/get", "'ids':[%s]", id);
        });
    compare(
        "Email/set, Email/changes",
        (owner, imap) -> {
          JmapCaller jmap = JmapCaller.open(node, owner);
          JsonNode id = jmap.newestEmailId();
          return round -> {
            JsonNode result =
                jmap.call(
                    "Email/set",
                    "'update':{%s:{'keywords/$answered':%s}}",
                    id,
                    round % 2 == 0 ? "true" : "null");
            jmap.call("Email/changes", "'sinceState':%s", result.path("oldState"));
          };
        });
  }

  /** A sequence number in another part of INBOX for each round. */
  private static int spread(FilledAccount owner, int round) {
    return 1 + owner.inbox().size() / ROUNDS * round;
  }

  private void compare(String name, Setup setup) throws IOException, InterruptedException {
    steps.run(
        name,
        () -> {
          try (ImapClient imap = account.login(node);
              ImapClient smallImap = small.login(node)) {
            imap.ok("SELECT INBOX");
            smallImap.ok("SELECT INBOX");
            alternate(name, setup.prepare(account, imap), setup.prepare(small, smallImap));
          }
        });
  }

  private void alternate(String name, Operation operation, Operation onSmall)
      throws IOException, InterruptedException {
    Latencies times = new Latencies();
    Latencies smallTimes = new Latencies();
    for (int round = 0; round < ROUNDS; round++) {
      times.add(nanos(operation, round));
      smallTimes.add(nanos(onSmall, round));
    }
    System.out.printf(
        Locale.ROOT,
        "ratio  %8.2f     %s%s: p50 %.2f ms against %.2f ms%n",
        times.p50Millis() / smallTimes.p50Millis(),
        steps.prefix(),
        name,
        times.p50Millis(),
        smallTimes.p50Millis());
  }

  private static long nanos(Operation operation, int round)
      throws IOException, InterruptedException {
    long start = System.nanoTime();
    operation.run(round);
    return System.nanoTime() - start;
  }
}
