package dev.staffetta.budget;

import dev.staffetta.client.ImapClient;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import org.junit.jupiter.api.Test;

/** IMAP MOVE and COPY within an account. */
interface MoveBudgets extends Budgets {
  @Test
  default void aMoveIsOneLookupAndOneWrite() throws Exception {
    assertTransferBudget("MOVE");
  }

  @Test
  default void aCopyIsOneLookupAndOneWrite() throws Exception {
    assertTransferBudget("COPY");
  }

  private void assertTransferBudget(String command) throws Exception {
    String user = cluster().addAccount("imap-" + command.toLowerCase(Locale.ROOT));
    try (Clients setup = cluster().clients()) {
      ImapClient imap = setup.imap(user);
      imap.ok("CREATE Done");
      imap.append("Done", "", "Subject: old\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
    }
    cluster()
        .assertBudget(
            command + " of one message",
            3,
            1,
            clients -> {
              ImapClient imap = clients.imap(user);
              imap.append("INBOX", "", "Subject: new\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
              imap.ok("SELECT INBOX");
              return () -> imap.ok(command + " 1 Done");
            });
  }
}
