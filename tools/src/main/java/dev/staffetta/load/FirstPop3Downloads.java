package dev.staffetta.load;

import java.util.ArrayList;
import java.util.List;

/** The first {@link Pop3Download}s that a server sees, each of newly delivered mail. */
record FirstPop3Downloads(int messagesEach) implements FirstCalls {
  @Override
  public List<Round> run(ComparedServer server) throws Exception {
    List<Round> rounds = new ArrayList<>();
    for (int i = 0; i < ROUNDS; i++) {
      MailboxFiller.deliver(server, BenchmarkAccounts.COLLECTORS, messagesEach);
      rounds.add(Pop3Download.run(server, messagesEach));
    }
    return rounds;
  }
}
