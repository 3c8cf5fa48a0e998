package dev.staffetta.load;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The first calls of an IMAP command on a mailbox, back to back in one session.
 *
 * @param afterRestart whether the server is restarted first
 */
record FirstImapCalls(FilledInbox inbox, String command, boolean afterRestart)
    implements FirstCalls {
  @Override
  public void prepare(ComparedServer server) throws Exception {
    inbox.fill(server);
  }

  @Override
  public void beforeTurn(ComparedServer server) throws Exception {
    if (afterRestart) {
      server.restart();
    }
  }

  @Override
  public List<Round> run(ComparedServer server) throws IOException {
    List<Round> rounds = new ArrayList<>();
    try (TimedImapSession imap = new TimedImapSession(server, inbox.account())) {
      imap.ok("SELECT INBOX");
      for (int i = 0; i < ROUNDS; i++) {
        rounds.add(imap.once(command));
      }
      imap.requireMessages(inbox.messages());
    }
    return rounds;
  }
}
