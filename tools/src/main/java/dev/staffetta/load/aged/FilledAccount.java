package dev.staffetta.load.aged;

import dev.staffetta.client.ImapClient;
import dev.staffetta.process.ServerProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.function.Predicate;

/**
 * An account on the cluster, and what it must contain.
 *
 * @param imported its distinct messages
 * @param inbox the original of each message in INBOX, copies included
 * @param folders how many it has, the default ones included
 */
record FilledAccount(String address, AgedAccount imported, List<AgedMessage> inbox, int folders) {
  static final String PASSWORD = "ten-years-of-mail";
  static final Duration TIMEOUT = Duration.ofSeconds(Long.getLong("aged.timeout", 900));

  /** Fills only INBOX, where all but {@code distinct} messages are copies. */
  static FilledAccount withInbox(
      ServerProcess node, String address, int messages, int distinct, long seed)
      throws IOException, InterruptedException {
    AgedAccount imported = AgedAccount.inboxOnly(distinct, seed);
    ImportFiller.fill(node.adminClient().migration(address), imported);
    try (ImapClient imap = login(node, address)) {
      return new FilledAccount(
          address,
          imported,
          CopyFiller.multiply(
              imap, imported.inbox().messages(), AgedAccount.inboxOnly(messages, seed)),
          countFolders(imap));
    }
  }

  /** Adds folders of two messages each until the account has this many. */
  static FilledAccount withFolders(
      ServerProcess node, String address, int inInbox, int folders, long seed)
      throws IOException, InterruptedException {
    try (ImapClient imap = login(node, address)) {
      int added = folders - countFolders(imap);
      AgedAccount imported = new AgedAccount(inInbox, 2 * added, added, seed);
      ImportFiller.fill(node.adminClient().migration(address), imported);
      return new FilledAccount(address, imported, imported.inbox().messages(), folders);
    }
  }

  String name() {
    return address.substring(0, address.indexOf('@'));
  }

  /** The messages in all folders, copies included. */
  int size() {
    return imported.size() - imported.inboxSize() + inbox.size();
  }

  /** The messages of INBOX without the copies. */
  List<AgedMessage> originals() {
    return inbox.subList(0, imported.inboxSize());
  }

  AgedMessage middle() {
    return inbox.get(imported.inboxSize() / 2);
  }

  long countInInbox(Predicate<AgedMessage> condition) {
    return inbox.stream().filter(condition).count();
  }

  /** The initial response of SASL PLAIN (RFC 4616). */
  String plainCredentials() {
    return Base64.getEncoder()
        .encodeToString(("\0" + address + "\0" + PASSWORD).getBytes(StandardCharsets.US_ASCII));
  }

  ImapClient login(ServerProcess node) throws IOException {
    return login(node, address);
  }

  private static ImapClient login(ServerProcess node, String address) throws IOException {
    ImapClient imap = new ImapClient(node.ports().imap(), TIMEOUT);
    try {
      imap.login(address, PASSWORD);
      return imap;
    } catch (IOException e) {
      imap.close();
      throw e;
    }
  }

  private static int countFolders(ImapClient imap) throws IOException {
    return imap.count("LIST \"\" *", "* LIST");
  }
}
