package dev.staffetta.load;

import java.util.List;

/** The first SELECT of a mailbox after a restart, without the login. Each round restarts. */
record SelectAfterRestart(FilledInbox inbox) implements Procedure {
  @Override
  public void prepare(ComparedServer server) throws Exception {
    inbox.fill(server);
  }

  @Override
  public List<List<Round>> measure(ComparedServers servers, Timing timing) throws Exception {
    return servers.alternate(
        timing,
        (server, round) -> {
          server.restart();
          servers.settle(timing.maxSettle());
          try (TimedImapSession imap = new TimedImapSession(server, inbox.account())) {
            Round select = imap.once("SELECT INBOX");
            imap.requireMessages(inbox.messages());
            return select;
          }
        });
  }
}
