package dev.staffetta.nemesis.load;

import dev.staffetta.client.ImapClient;
import dev.staffetta.load.aged.AgedAccount;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Reads, flags and searches the old mail of an account, none of which may go missing, and adds and
 * expunges a new message.
 */
final class AgedAccountLoad extends LoadClient {
  private static final int PAUSE_MILLIS = 100;
  private static final byte[] MESSAGE =
      "Subject: new\r\n\r\nJust arrived.\r\n".getBytes(StandardCharsets.US_ASCII);

  /** Of each of the round's accounts. */
  private final List<AgedAccount> mail;

  AgedAccountLoad(NodeAddress node, RoundContext roundContext, List<AgedAccount> mail, long seed) {
    super("aged-" + node.name(), List.of(node), roundContext, seed);
    this.mail = mail;
  }

  @Override
  void session() throws IOException, InterruptedException {
    int account = random.nextInt(mail.size());
    String address = roundContext.accounts().get(account);
    int size = mail.get(account).inboxSize();
    try (ImapClient imap = new ImapClient(node.ports().imap(), RoundContext.REPLY_DEADLINE)) {
      imap.login(address, roundContext.password());
      imap.ok("SELECT INBOX");
      if (size > 0) {
        int number = 1 + random.nextInt(size);
        imap.ok("FETCH " + number + " (FLAGS BODY.PEEK[])");
        imap.ok("STORE " + number + (random.nextBoolean() ? " +" : " -") + "FLAGS (\\Flagged)");
      }
      List<String> found =
          imap.ok("SEARCH RETURN (COUNT) UNDELETED LARGER " + MESSAGE.length).untagged();
      if (found.stream().noneMatch(line -> line.endsWith(" COUNT " + size))) {
        complain(address + " should have " + size + " old messages: " + found);
      }
      imap.append("INBOX", "\\Deleted", MESSAGE);
      imap.ok("EXPUNGE");
    }
    roundContext.pause(PAUSE_MILLIS);
  }

  @Override
  boolean isTemporary(String reply) {
    return FolderSession.isTemporary(reply);
  }
}
